package io.ashlar.node.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.node.mount.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Debian's udev and its own rules, simulating events of real loop devices in a private /dev and
 * /run.
 */
@Tag("kernel")
final class UdevRulesKernelTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @TempDir static Path folder;

  /** Only unpacked: installing it would start a udev daemon on this machine. */
  @BeforeAll
  static void unpackUdev() throws IOException {
    String packages = System.getProperty("ashlar.top", "..") + "/deploy/image/lib/packages";
    ChildProcess.require(LIMIT, List.of(packages, folder + "/root", "udev"));
    new UdevRules(Files.createDirectory(folder.resolve("udev"))).install();
  }

  /**
   * The properties of a device with a file system on this file. LVM and mdadm act on ID_FS_TYPE.
   */
  private static String properties(String backingFile) throws IOException {
    String script =
        """
        cd $0
        mkdir -p $(dirname $1)
        mkfs.ext4 -q $1 8M
        device=$(losetup --find --show $1)
        trap 'umount --lazy /dev; losetup --detach $device' EXIT
        read -r major minor < <(stat -c '%Hr %Lr' $device)
        mount -t tmpfs dev /dev
        mknod $device b $major $minor
        mount -t tmpfs run /run
        cp -r udev /run/
        cp root/usr/lib/udev/rules.d/60-persistent-storage.rules /run/udev/rules.d/
        LD_LIBRARY_PATH=$(echo $PWD/root/usr/lib/*/systemd) root/usr/bin/udevadm test --action=change /sys/block/${device##*/}
        """;
    return ChildProcess.require(
            LIMIT,
            List.of("unshare", "--mount", "bash", "-ec", script, folder.toString(), backingFile))
        .output();
  }

  @Test
  void otherDevicesAreProbed() throws IOException {
    assertThat(properties("images/disk")).contains("ID_FS_TYPE=ext4");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "fuse/ashlar@vol-1@1",
        "ashlar/.read-only-0a/vol-1",
        "plugins/kubernetes.io/csi/volumeDevices/pv/dev/pod"
      })
  void volumesAreNotProbed(String backingFile) throws IOException {
    assertThat(properties(backingFile))
        .contains("DEVTYPE=disk")
        .doesNotContain("ID_FS_TYPE", "by-uuid");
  }
}
