package io.ashlar.cli.internal.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FrontEndCheckTest {
  @TempDir Path root;

  private String predict(String release, String modules) throws IOException {
    Files.writeString(
        Files.createDirectories(root.resolve("lib/modules/" + release)).resolve("modules.dep"),
        modules);
    Check check = new FrontEndCheck(root, release).run("node");
    return check.detail() + " " + check.result();
  }

  @Test
  void followsKernelAndModules() throws IOException {
    String both = "kernel/drivers/block/nbd.ko.xz:\nkernel/drivers/block/ublk_drv.ko:\n";
    assertThat(predict("5.15.0", both)).isEqualTo("fuse warning");
    assertThat(predict("6.1.0", "")).isEqualTo("fuse warning");
    assertThat(predict("6.12.0", "")).isEqualTo("fuse ok");
    for (String release : List.of("6.1.0", "6.12.0", "6.17.0")) {
      assertThat(predict(release, both)).isEqualTo("nbd ok");
    }
    assertThat(predict("6.18.0", both)).isEqualTo("ublk ok");
    Files.writeString(
        Files.createDirectories(root.resolve("proc/sys/kernel")).resolve("io_uring_disabled"),
        "2\n");
    assertThat(predict("6.18.0", both)).isEqualTo("nbd ok");
  }
}
