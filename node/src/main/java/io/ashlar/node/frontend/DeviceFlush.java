package io.ashlar.node.frontend;

import io.ashlar.model.VolumeId;
import io.ashlar.node.mount.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes everything that was written to a block device durable before the device is removed. */
public final class DeviceFlush {
  private static final Logger LOG = LoggerFactory.getLogger(DeviceFlush.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private DeviceFlush() {}

  /**
   * Writes back the page cache of the device and of a file system on it, in whichever namespace
   * that is mounted. As with an unmount, write errors do not stop the teardown: the kernel does not
   * retry those pages.
   *
   * @param exists whether the node still refers to the volume's device
   * @throws IOException on a timeout, when data may still be on its way
   */
  public static void flush(VolumeId volume, Path node, BooleanSupplier exists) throws IOException {
    String path = node.toString();
    for (List<String> command :
        List.of(List.of("blockdev", "--flushbufs", path), List.of("sync", path))) {
      if (!exists.getAsBoolean()) {
        return;
      }
      ChildProcess.Result result = ChildProcess.run(TIMEOUT, command);
      if (!result.isOk()) {
        LOG.warn("event=device_flush_failed volume={} reason=\"{}\"", volume, result.said());
      }
    }
  }
}
