package io.ashlar.node.host;

import io.ashlar.node.frontend.KernelSupport;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/**
 * What rules a front-end out whatever the kernel supports, typically because the node is a
 * container. Each method is empty if nothing does.
 *
 * @param root of the file system
 */
public record HostObstacles(Path root) {
  /** NBD and ublk need their queue settings to survive a restart of the daemon. */
  public Optional<KernelSupport> forDrivers() {
    return Files.isWritable(root.resolve("sys/block"))
        ? Optional.empty()
        : Optional.of(KernelSupport.unusable("/sys is read-only"));
  }

  public Optional<KernelSupport> forFuse() {
    for (String device : List.of("dev/fuse", "dev/loop-control")) {
      try {
        FileChannel.open(root.resolve(device), StandardOpenOption.READ, StandardOpenOption.WRITE)
            .close();
      } catch (IOException unusable) {
        return Optional.of(KernelSupport.unusable("cannot open /" + device));
      }
    }
    return Optional.empty();
  }
}
