package io.ashlar.sanity.guest;

import static io.ashlar.sanity.cluster.Report.say;
import static io.ashlar.sanity.fixture.Checkout.TOP;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.fixture.TestCluster;
import java.util.Map;

/** open-iscsi in a guest uses an export of one of that guest's volumes. */
final class LinuxInitiator {
  private LinuxInitiator() {}

  /** On a front-end without WRITE ZEROES, where tgt alone cannot discard. */
  static void mountsDiscardsAndFollowsAnExpansion(TestCluster cluster, Guest guest, String node)
      throws Exception {
    try (GuestVolume volume =
        new GuestVolume(cluster, guest, node, CsiVolume.BLOCK, 64 << 20, Map.of())) {
      assertThat(guest.run("cat $1/queue/write_zeroes_max_bytes", volume.sysfs())).isEqualTo("0");
      guest.run(
          """
          cd /run
          echo ashlar >username
          echo secret-of-test >password
          $1/target/guest/amd64/launch iscsi-target --device $2 --name iqn.2026-01.io.ashlar:test \
          --serial 0123456789abcdef0123456789abcdef --chap-dir /run &>target.log &
          echo $! >target.pid
          modprobe -a iscsi_tcp sd_mod
          mkdir -p /run/lock/iscsi /mnt
          mount -t tmpfs config /etc/iscsi
          echo InitiatorName=iqn.2026-01.io.ashlar:guest >/etc/iscsi/initiatorname.iscsi
          printf 'node.session.%s = %s\\n' auth.authmethod CHAP auth.username ashlar \
          auth.password secret-of-test timeo.replacement_timeout 600 >/etc/iscsi/iscsid.conf
          iscsid --foreground &>iscsid.log &
          """,
          TOP, volume.path());
      try {
        guest.await("grep -E 'event=ready|ERROR' /run/target.log");
        assertThat(guest.run("iscsiadm -m discovery -t sendtargets -p $1 --login", guest.address()))
            .contains(guest.address() + ":3260");
        guest.await("[ -b /dev/sda ]");
        use(guest, volume);
      } finally {
        say(
            guest.run(
                "umount /mnt || true; iscsiadm -m node --logout || true; kill $(</run/target.pid);"
                    + " cat /run/target.log"));
        guest.await("! pgrep -x tgtd");
      }
    }
  }

  private static void use(Guest guest, GuestVolume volume) throws Exception {
    volume.run(
        """
        head -c 2M /dev/urandom >/run/data
        dd if=/run/data of=/dev/sda bs=1M oflag=direct
        blkdiscard --force --length 1M /dev/sda
        dd if=$1 bs=1M count=2 iflag=direct | cmp - <(head -c 1M /dev/zero; tail -c 1M /run/data)
        sg_write_same --16 --unmap --lba=256 --num=256 /dev/sda
        dd if=$1 bs=1M count=2 iflag=direct | cmp - <(head -c 2M /dev/zero)
        mkfs.ext4 -q /dev/sda
        mount /dev/sda /mnt
        cp /run/data /mnt
        """);
    volume.expandAtController(128 << 20);
    volume.expandAtNode();
    guest.await(
        "iscsiadm -m session --rescan && [ $(blockdev --getsize64 /dev/sda) = $1 ]", 128 << 20);
    guest.run(
        """
        resize2fs /dev/sda
        fstrim /mnt
        umount /mnt
        e2fsck -fn /dev/sda
        mount /dev/sda /mnt
        cmp /run/data /mnt/data
        """);
  }
}
