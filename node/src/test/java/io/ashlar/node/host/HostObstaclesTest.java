package io.ashlar.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.node.frontend.KernelSupport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostObstaclesTest {
  @TempDir Path root;

  @Test
  void fuseNeedsBothDevices() throws IOException {
    HostObstacles host = new HostObstacles(root);
    Files.createFile(Files.createDirectory(root.resolve("dev")).resolve("fuse"));
    assertThat(host.forFuse()).contains(KernelSupport.unusable("cannot open /dev/loop-control"));
    Files.createFile(root.resolve("dev/loop-control"));
    assertThat(host.forFuse()).isEmpty();
  }

  @Test
  void theDriversNeedToWriteToSysfs() throws IOException {
    HostObstacles host = new HostObstacles(root);
    assertThat(host.forDrivers()).contains(KernelSupport.unusable("/sys is read-only"));
    Files.createDirectories(root.resolve("sys/block"));
    assertThat(host.forDrivers()).isEmpty();
  }
}
