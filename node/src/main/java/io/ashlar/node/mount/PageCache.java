package io.ashlar.node.mount;

import io.ashlar.guard.RareLog;
import io.ashlar.sys.DeviceNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/** Sets how the kernel caches a volume's device. These settings wait for no request. */
public final class PageCache {
  private static final RareLog RARE = new RareLog(LoggerFactory.getLogger(PageCache.class));

  /** The largest request, so that a buffered scan needs few round trips. */
  private static final int DEFAULT_READ_AHEAD_BYTES = 1 << 20;

  private static final int KERNEL_READ_AHEAD_BYTES = 128 << 10;
  private static final String STRICT = "strict_limit";

  /**
   * A device's part of the dirty pages that the machine or a pod may have.
   *
   * @param ppm in millionths
   * @param strict otherwise the limit applies only once the kernel throttles all writers
   */
  public record DirtyLimit(int ppm, boolean strict) {
    public static final DirtyLimit LOOSE = new DirtyLimit(100_000, false);
    private static final DirtyLimit NONE = new DirtyLimit(1_000_000, false);
  }

  private PageCache() {}

  /**
   * @param readAheadBytes 0 for the default
   */
  public static void tune(Path node, int readAheadBytes, DirtyLimit dirty) {
    setReadAhead(node, readAheadBytes);
    try {
      Path bdi = bdi(node);
      if (Files.exists(bdi.resolve(STRICT))) { // from Linux 6.2
        Files.writeString(bdi.resolve("max_ratio_fine"), Integer.toString(dirty.ppm()));
        Files.writeString(bdi.resolve(STRICT), dirty.strict() ? "1" : "0");
      } else {
        int percent = Math.ceilDiv(dirty.ppm(), 10_000);
        Files.writeString(bdi.resolve("max_ratio"), Integer.toString(percent));
      }
    } catch (IOException readOnly) {
      warn(readOnly);
    }
  }

  /**
   * @param bytes 0 for the default
   */
  public static void setReadAhead(Path node, int bytes) {
    int kibibytes = (bytes == 0 ? DEFAULT_READ_AHEAD_BYTES : bytes) >> 10;
    try {
      Files.writeString(bdi(node).resolve("read_ahead_kb"), Integer.toString(kibibytes));
    } catch (IOException readOnly) {
      warn(readOnly);
    }
  }

  /** In kind, /sys is read-only. */
  private static void warn(IOException failed) {
    RARE.warn("bdi", "event=page_cache_not_tuned reason=\"{}\"", failed.getMessage());
  }

  /** Restores the kernel's defaults, because a loop device keeps its settings for its next user. */
  public static void reset(Path node) {
    tune(node, KERNEL_READ_AHEAD_BYTES, DirtyLimit.NONE);
  }

  /** False below Linux 6.2, and where /sys is read-only. */
  public static boolean canLimitStrictly(Path node) throws IOException {
    return Files.isWritable(bdi(node).resolve(STRICT));
  }

  private static Path bdi(Path node) throws IOException {
    return Path.of("/sys/class/bdi", DeviceNodes.numberOf(node).toString());
  }
}
