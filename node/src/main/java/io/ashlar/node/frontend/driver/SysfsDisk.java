package io.ashlar.node.frontend.driver;

import io.ashlar.node.mount.ChildProcess;
import io.ashlar.sys.DeviceNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A disk's directory in /sys/block. */
public record SysfsDisk(Path directory) {
  /** The largest request that a device sends. */
  public static final int REQUEST_BYTES_MAX = 1 << 20;

  /** The unit of sizes and offsets in the block layer, whatever the logical block size. */
  public static final int SECTOR_BYTES = 512;

  /** Fails nothing: it is how soon the kernel resends the requests that a dead daemon had taken. */
  private static final int IO_TIMEOUT_MILLIS = 2000;

  private static final Duration TUNE_TIMEOUT = Duration.ofSeconds(60);

  public static SysfsDisk named(String name) {
    return new SysfsDisk(Path.of("/sys/block", name));
  }

  /** The numbers N of the entries {@code <prefix>N} in a sysfs directory, which may be missing. */
  public static List<Integer> indexes(Path parent, String prefix) throws IOException {
    try (Stream<Path> entries = Files.list(parent)) {
      return entries
          .map(entry -> entry.getFileName().toString())
          .filter(name -> name.matches(prefix + "\\d+"))
          .map(name -> Integer.valueOf(name.substring(prefix.length())))
          .toList();
    } catch (NoSuchFileException moduleNotLoaded) {
      return List.of();
    }
  }

  String name() {
    return directory.getFileName().toString();
  }

  DeviceNodes.DeviceNumber number() throws IOException {
    return DeviceNodes.numberIn(directory);
  }

  long sizeBytes() throws IOException {
    return Long.parseLong(Files.readString(directory.resolve("size")).strip()) * SECTOR_BYTES;
  }

  /** Whether the request timer is as {@link #tune} set it. */
  public boolean hasUsualRequestTimer() throws IOException {
    return Files.readString(directory.resolve("queue/io_timeout"))
        .strip()
        .equals(Integer.toString(IO_TIMEOUT_MILLIS));
  }

  public void restoreRequestTimer() throws IOException {
    setRequestTimer(Duration.ofMillis(IO_TIMEOUT_MILLIS));
  }

  /** For the requests that start afterwards. By a child, as in {@link #tune}. */
  public void setRequestTimer(Duration timer) throws IOException {
    String file = directory.resolve("queue/io_timeout").toString();
    ChildProcess.require(
        TUNE_TIMEOUT,
        List.of("sh", "-ec", "echo $1 >\"$0\"", file, Long.toString(timer.toMillis())));
  }

  /**
   * Configures a new device's queue. A child does it, because these writes wait uninterruptibly for
   * requests in flight. With an I/O scheduler, a signal can change the tag of a half-sent NBD
   * request.
   */
  void tune() throws IOException {
    String script =
        "cd \"$0\"; echo %s >io_timeout; echo none >scheduler; echo %s >max_sectors_kb"
            .formatted(IO_TIMEOUT_MILLIS, REQUEST_BYTES_MAX >> 10);
    ChildProcess.require(
        TUNE_TIMEOUT, List.of("sh", "-ec", script, directory.resolve("queue").toString()));
  }
}
