package io.ashlar.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.node.mount.ChildProcess;
import io.ashlar.node.mount.FileSystemKind;
import io.ashlar.node.mount.Mounter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The real checkers, confined, on image files. */
@Tag("kernel")
final class FsckTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path folder;

  private String check(FileSystemKind kind, Confinement confinement) throws IOException {
    Path image = folder.resolve(kind.type());
    if (!Files.exists(image)) {
      ChildProcess.require(
          TIMEOUT,
          List.of("truncate", "-s", kind == FileSystemKind.XFS ? "1G" : "16G", image.toString()));
      ChildProcess.require(
          TIMEOUT,
          kind == FileSystemKind.XFS
              ? List.of("mkfs.xfs", image.toString())
              : List.of(
                  "mkfs.ext4",
                  "-b1024",
                  "-g512",
                  "-O^has_journal,^resize_inode",
                  image.toString()));
    }
    return new Fsck(
            new Mounter(TIMEOUT), Files.createDirectories(folder.resolve("mount")), confinement)
        .run(kind, image);
  }

  @ParameterizedTest
  @EnumSource(FileSystemKind.class)
  void aLackOfMemoryIsNeitherAPassNorACorruption(FileSystemKind kind) throws IOException {
    assertThat(check(kind, Confinement.checker())).isEmpty();
    // Too little for xfs_repair's first thread, which rules out its deadlock.
    long bytes = kind == FileSystemKind.XFS ? 1 << 20 : 2 << 20;
    assertThatThrownBy(() -> check(kind, new Confinement("-all", bytes)))
        .hasMessageContaining("MiB of memory");
  }

  @Test
  @Timeout(120)
  void threadStacksDoNotUseUpTheMemoryLimit() throws IOException {
    String processors = ChildProcess.require(TIMEOUT, List.of("nproc", "--all")).output().strip();
    long bytes = (16 + Long.parseLong(processors)) << 20;
    assertThat(check(FileSystemKind.XFS, new Confinement("-all", bytes))).isEmpty();
  }

  @Test
  void aCheckerThatCannotBeConfinedDoesNotPass() {
    assertThatThrownBy(() -> check(FileSystemKind.EXT4, new Confinement("+unknown", 1 << 30)))
        .hasMessageContaining("setpriv");
  }

  @Test
  void childrenHaveOnlyTheCapabilitiesThatTheyNeed() throws IOException {
    assertThat(statusUnder(Confinement.checker()))
        .contains("CapPrm:\t0000000000000000", "NoNewPrivs:\t1");
    assertThat(statusUnder(Confinement.FILE_READER)).contains("CapPrm:\t0000000000000004");
  }

  private static String statusUnder(Confinement confinement) throws IOException {
    return ChildProcess.require(TIMEOUT, confinement.wrap("cat", "/proc/self/status")).output();
  }
}
