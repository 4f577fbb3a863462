package io.ashlar.sanity.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A raw volume that holds a virtual machine's volume group, on a node with udev and LVM. */
final class RealNodeLvmTest extends RealNodeScenario {
  @Test
  void theNodeDoesNotActivateAVolumeGroupInsideAVolume() throws Exception {
    install(false);
    kube.apply(
        """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: machine}
        spec: {storageClassName: ashlar, accessModes: [ReadWriteOnce], volumeMode: Block, resources: {requests: {storage: 32Mi}}}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: machine}
        spec:
          nodeSelector: {kubernetes.io/hostname: %s}
          terminationGracePeriodSeconds: 1
          containers: [{name: machine, image: "busybox:stable", command: [sleep, 1d], volumeDevices: [{name: disk, devicePath: /disk}]}]
          volumes: [{name: disk, persistentVolumeClaim: {claimName: machine}}]
        """
            .formatted(GuestWorker.NAME));
    guest.run(
        """
        truncate -s 32M /root/image
        loop=$(losetup --find --show /root/image)
        vgcreate inner $loop
        lvcreate --activate n --zero n --size 8M inner
        udevadm settle
        while systemctl --quiet is-active 'lvm-activate-*'; do sleep 1; done
        vgchange -an inner
        losetup --detach $loop
        """);
    assertThat(activatedFrom("/dev/vdc")).as("from an ordinary disk").contains("inner");
    guest.run("vgchange -an inner; wipefs --all /dev/vdc; udevadm settle");
    await("the pod runs", () -> kube.field("pod/machine", ".status.phase").equals("Running"));

    String device = guest.device(volumes.id(kube.field("pvc/machine", ".spec.volumeName")));

    assertThat(activatedFrom("/dev/" + device)).isEqualTo("No devices found");
    kube.kubectl("delete", "pod/machine", "pvc/machine", "--wait=false");
  }

  private String activatedFrom(String device) throws Exception {
    return guest.run(
        """
        rm -f /run/lvm/*_online/* # LVM activates a group only the first time that it sees it
        systemctl reset-failed # a failed activation would keep its unit's name
        dd if=/root/image of=%1$s bs=1M count=1 conv=fsync status=none
        udevadm trigger --settle --action=change %1$s
        udevadm trigger --settle --action=add %1$s
        while systemctl --quiet is-active 'lvm-activate-*'; do sleep 1; done
        dmsetup ls
        """
            .formatted(device));
  }
}
