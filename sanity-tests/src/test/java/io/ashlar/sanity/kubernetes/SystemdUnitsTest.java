package io.ashlar.sanity.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.Commands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * The tarball under systemd, on the guest without its Kubernetes daemons, with a disk under udev.
 */
@NeedsMachines("uses an emulated node")
final class SystemdUnitsTest extends KubernetesScenario {
  private static final String DISK = "/dev/disk/by-id/virtio-blank";

  /** Gives commands the JVM settings of the units. */
  private static final String JVM = "set -a; . /etc/ashlar/ashlar.env; ";

  private final GuestWorker guest = new GuestWorker(kube);

  @Test
  void shutdownUnmountsAVolumeBeforeItStopsTheDaemon() throws Exception {
    install();
    guest.run(JVM + "ashlar volume create data --size 256M replicas=0");
    mount();
    String id = guest.run("basename $(findmnt -no SOURCE /mnt/data)");
    assertThat(guest.device(id)).startsWith(guest.expectedFrontEnd());
    assertThat(guest.run("lsblk -dno PTTYPE " + DISK))
        .as("other tools see the disk in use")
        .isEqualTo("gpt");
    guest.run("sysctl vm.dirty_expire_centisecs=60000");
    String unsynced = guest.run("head -c 16M /dev/urandom | tee /mnt/data/file | cksum");

    String console = guest.reboot(true);

    assertThat(console)
        .containsSubsequence(
            "Unmounted mnt-data.mount", "Stopping ashlar-node", "Stopped ashlar-node")
        .doesNotContain("I/O error");
    awaitNode();
    // The node daemon starts without a controller, so it can be ready first.
    awaitLogLine("ashlar-controller", "controller ready");
    mount();
    assertThat(guest.run("cksum </mnt/data/file")).isEqualTo(unsynced);
    guest.requireSoundKernel();
  }

  private void install() throws Exception {
    Path tarball = Path.of(System.getenv("ASHLAR_TARBALL"));
    Files.copy(tarball, kube.onNode(GuestWorker.NAME, "/" + tarball.getFileName()));
    String caches = kube.onNode(GuestWorker.NAME, "/cache").toString();
    var _ =
        Commands.run(
            900,
            List.of(kube.top() + "/sanity-tests/guest/record-caches", tarball.toString(), caches));
    guest.powerOn();
    guest.run("install -D -t /var/lib/ashlar/cache /host/cache/*");
    guest.run("systemctl disable --now kubelet kube-proxy containerd");
    String guide = Files.readString(kube.top().resolve("docs/guides/standalone.md"));
    guest.run("cd /host\n" + guide.split("## Install the files", 2)[1].split("```(sh)?", 3)[1]);
    Map<String, String> settings = new LinkedHashMap<>(GuestWorker.JVM_SETTINGS);

    settings.put("ASHLAR_NODE_FLAGS", "--disk " + DISK);
    guest.run(
        "cat >>/etc/ashlar/ashlar.env <<END\n%s\nEND"
            .formatted(
                settings.entrySet().stream()
                    .map(it -> "%s=\"%s\"".formatted(it.getKey(), it.getValue()))
                    .collect(Collectors.joining("\n"))));
    guest.run(
        JVM
            + """
            systemctl enable --now ashlar-controller
            until journalctl -u ashlar-controller | grep 'controller ready'; do sleep 10; done
            ashlar node token node1 /etc/ashlar/join
            systemctl enable --now ashlar-node
            """);
    awaitNode();
  }

  private void awaitNode() throws Exception {
    awaitLogLine("ashlar-node", "event=ready");
  }

  private void awaitLogLine(String unit, String text) throws Exception {
    await(unit + " has started", () -> guest.run("journalctl -b -u " + unit).contains(text));
  }

  private void mount() throws Exception {
    guest.run(JVM + "ashlar volume mount data /mnt/data --timeout 5m");
  }
}
