package io.ashlar.node.mount.internal;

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

  /** Of the dirty pages that the machine or a pod may have. A stalled volume writes none back. */
  private static final int DIRTY_PERCENT_MAX = 10;

  private PageCache() {}

  /**
   * @param readAheadBytes 0 for the default
   */
  public static void tune(Path node, int readAheadBytes) {
    int readAhead = readAheadBytes == 0 ? DEFAULT_READ_AHEAD_BYTES : readAheadBytes;
    try {
      Path bdi = Path.of("/sys/class/bdi", DeviceNodes.numberOf(node).toString());
      Files.writeString(bdi.resolve("read_ahead_kb"), Integer.toString(readAhead >> 10));
      Files.writeString(bdi.resolve("max_ratio"), Integer.toString(DIRTY_PERCENT_MAX));
      // Before Linux 6.2 the ratio applies only once the machine throttles all writers.
      if (Files.exists(bdi.resolve("strict_limit"))) {
        Files.writeString(bdi.resolve("strict_limit"), "1");
      }
    } catch (IOException readOnly) { // as in kind
      RARE.warn("bdi", "event=page_cache_not_tuned reason=\"{}\"", readOnly.getMessage());
    }
  }
}
