package io.ashlar.sanity.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.Commands;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The node that {@code run --guest} makes an emulated machine, with its own kernel and systemd. */
record GuestWorker(Kube kube) {
  static final String NAME = "worker3";

  /**
   * Compiling and stopping pods are slow under emulation, and cached adapters are code for another
   * processor.
   */
  static final Map<String, String> JVM_SETTINGS =
      Map.of(
          "_JAVA_OPTIONS",
          "-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=5 -XX:+UnlockDiagnosticVMOptions"
              + " -XX:-AOTAdapterCaching -Dashlar.unstageSeconds=150");

  private static final long BOOT_SECONDS = 200;

  /** Does nothing if it is on. */
  void powerOn() throws Exception {
    kube.machine("start", NAME);
    KubeWaits.await(kube, "the guest has booted", BOOT_SECONDS, () -> !bootId().isEmpty());
  }

  /**
   * Gives it the start-up cache that another node has recorded. Emulation is too slow for the guest
   * to finish its own, and without one each start of the daemon takes minutes.
   */
  void copyStartUpCache() throws Exception {
    Path caches = kube.onNode("worker1", "/var/lib/ashlar/cache");
    Path copy = kube.onNode(NAME, "/cache");
    KubeWaits.await(
        kube,
        "worker1 has recorded its cache",
        BOOT_SECONDS,
        () ->
            Commands.run(
                    60,
                    List.of(
                        "bash",
                        "-c",
                        "install -D -t \"$2\" \"$1\"/*.aot",
                        "-",
                        caches.toString(),
                        copy.toString()))
                .isEmpty());
    // Ends the guest's own attempts, which would delete it: the launcher's child that has not
    // become a JVM.
    run(
        "for launcher in $(pgrep -f 'ashlar/launch nod[e]'); do pkill -P $launcher -x bash || true;"
            + " done");
    run("install -D -t /var/lib/ashlar/cache /host/cache/*; sync -f /var/lib/ashlar");
  }

  void powerOff() throws Exception {
    kube.machine("poweroff", NAME);
  }

  /**
   * Returns what the console showed meanwhile.
   *
   * @param graceful whether the kubelet may first stop its pods, which by default it does not
   */
  String reboot(boolean graceful) throws Exception {
    String before = bootId();
    int shown = console().length();
    // Stopping pods saturates the emulated processors, of which pods get under half by default.
    // The daemon's heartbeats then time out for so long that the node is fenced as lost.
    run("systemctl set-property --runtime system.slice CPUWeight=25");
    // containerd retries a task deletion that times out (10 s). The kubelet waits only two minutes
    // for the unmounts that follow.
    run("systemctl set-property --runtime containerd.service CPUWeight=400");
    run(
        "systemd-run --quiet --on-active=1 --timer-property=AccuracySec=1 systemctl "
            + (graceful ? "reboot" : "start reboot.target --job-mode=replace-irreversibly"));
    KubeWaits.await(kube, "the guest has rebooted", BOOT_SECONDS, () -> !bootId().equals(before));
    String shutdown = console().substring(shown).replaceAll("\\x1b\\[[0-9;]*m", "");
    assertThat(shutdown)
        .as("LVM waited for a device")
        .doesNotContain("lvm2-monitor.service/stop running (1min");
    return shutdown;
  }

  private String bootId() throws Exception {
    return run("cat /proc/sys/kernel/random/boot_id");
  }

  private String console() throws IOException {
    return Files.readString(kube.onNode(NAME, "/log/console"), StandardCharsets.ISO_8859_1);
  }

  /** Runs a bash script with errexit and pipefail. */
  String run(String script) throws Exception {
    return kube.machine("exec", NAME, "bash", "-eo", "pipefail", "-c", script);
  }

  /** The front-end that this kernel is documented to select. */
  String expectedFrontEnd() throws Exception {
    return run("uname -r").startsWith("6.1.") ? "nbd" : "ublk";
  }

  /** The kernel's name of a volume's device, such as nbd0. */
  String device(String volumeId) throws Exception {
    return run(
        "basename $(readlink /sys/dev/block/$(stat -c %Hr:%Lr /dev/ashlar/" + volumeId + "))");
  }

  /** Its pod of one of the chart's DaemonSets. */
  String pod(String component) throws Exception {
    return kube.kubectl(
        "get",
        "pods",
        "--selector=app.kubernetes.io/component=" + component,
        "--field-selector=spec.nodeName=" + NAME,
        "-o",
        "name");
  }

  /** Fails if the kernel has reported a defect of its own. */
  void requireSoundKernel() throws IOException {
    assertThat(console()).doesNotContain("kernel BUG", "Oops", "Kernel panic");
  }
}
