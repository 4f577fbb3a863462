package io.ashlar.cli.preflight;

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
    assertThat(predict("5.4.0", both)).isEqualTo("fuse warning");
    assertThat(predict("5.13.0", both)).isEqualTo("fuse warning");
    assertThat(predict("6.1.0", "")).isEqualTo("fuse warning");
    assertThat(predict("6.12.0", "")).isEqualTo("fuse ok");
    for (String release : List.of("5.10.0", "5.14.0-427.el9.x86_64", "6.1.0", "6.12.0", "6.17.0")) {
      assertThat(predict(release, both)).isEqualTo("nbd ok");
    }
    assertThat(predict("6.18.0", both)).isEqualTo("ublk ok");
    Files.writeString(
        Files.createDirectories(root.resolve("proc/sys/kernel")).resolve("io_uring_disabled"),
        "2\n");
    assertThat(predict("6.18.0", both)).isEqualTo("nbd ok");
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }

  @Test
  void aModuleThatCannotBeLoadedIsNotPredicted() throws IOException {
    String both = "kernel/drivers/block/nbd.ko:\nkernel/drivers/block/ublk_drv.ko:\n";
    write(
        "proc/self/status",
        "CapEff:\t000001ffffbeffff\nCapBnd:\t000001ffffbeffff\n"); // as on Talos
    assertThat(predict("6.18.0", both)).isEqualTo("fuse warning");
    write("lib/modules/6.18.0/modules.alias", "alias net-pf-16-proto-16-family-nbd nbd\n");
    assertThat(predict("6.18.0", both)).isEqualTo("nbd ok");

    write("proc/self/status", "CapBnd:\t000001ffffffffff\n");
    assertThat(predict("6.18.0", both)).isEqualTo("ublk ok");
    write("proc/sys/kernel/modules_disabled", "1\n");
    assertThat(predict("6.18.0", both)).isEqualTo("fuse warning");
    Files.createDirectories(root.resolve("sys/module/ublk_drv"));
    assertThat(predict("6.18.0", both)).isEqualTo("ublk ok");
  }

  @Test
  void warnsOfAKernelThatPanicsOnHungTasks() throws IOException {
    FrontEndCheck check = new FrontEndCheck(root, "6.1.0");
    write("proc/sys/kernel/hung_task_timeout_secs", "120\n");
    assertThat(check.stalls("node").result()).isEqualTo(Check.Result.ok);
    write("proc/sys/kernel/hung_task_panic", "1\n");
    assertThat(check.stalls("node").remedy()).contains("kernel.hung_task_panic");
  }

  @Test
  void aReadOnlySysLeavesFuse() throws IOException {
    String both = "kernel/drivers/block/nbd.ko:\nkernel/drivers/block/ublk_drv.ko:\n";
    write("proc/self/mounts", "sysfs /sys sysfs ro,nosuid,nodev 0 0\n");
    assertThat(predict("6.18.0", both)).isEqualTo("fuse ok");
    write("proc/self/mounts", "sysfs /sys sysfs ro 0 0\nsysfs /sys sysfs rw,nosuid 0 0\n");
    assertThat(predict("6.18.0", both)).isEqualTo("ublk ok");
  }
}
