package io.ashlar.node.csi;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.node.mount.MountEntry;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What different kernels show in the mount table for a staging mount and one target. */
final class MountFaultTest {
  @ParameterizedTest
  @CsvSource({
    "rw,rw,rw,",
    "rw,ro,rw,",
    "ro,ro,ro,",
    "rw,rw,ro,READ_ONLY",
    "rw,ro,ro,READ_ONLY",
    "ro,rw,ro,READ_ONLY",
    "rw,rw,emergency_ro,SHUT_DOWN",
    "ro,ro,shutdown,SHUT_DOWN"
  })
  void faultFollowsFromTheOptions(
      String staging, String target, String fileSystem, MountFault expected) {
    List<MountEntry> mounts = List.of(mount(staging, fileSystem), mount(target, fileSystem));
    assertThat(MountFault.ofFileSystem(mounts, false)).isEqualTo(Optional.ofNullable(expected));
    assertThat(MountFault.ofFileSystem(mounts, true)).contains(MountFault.SHUT_DOWN);
  }

  private static MountEntry mount(String option, String superOption) {
    return new MountEntry(
        1, "7:0", "/", "/mnt", Set.of(option), "ext4", "/dev/ashlar/v", Set.of(superOption));
  }
}
