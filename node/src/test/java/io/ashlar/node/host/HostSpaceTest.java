package io.ashlar.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.Disk;
import io.ashlar.control.v1.HostShortage;
import io.ashlar.node.health.NewDiskNotes;
import io.ashlar.node.host.HostSpace.Figures;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostSpaceTest {
  private static final long GIB = 1L << 30;
  private static final Path KUBELET = Path.of("/var/lib/kubelet");

  @TempDir Path folder;
  private Path file;

  @BeforeEach
  void createFile() throws IOException {
    file = folder.resolve("pool");
    try (RandomAccessFile pool = new RandomAccessFile(file.toFile(), "rw")) {
      pool.setLength(GIB);
    }
  }

  /** The pool file is on a file system of 100 GiB, which it shares with one other path. */
  private HostSpace host(long freeGib, Path sharedWith) {
    return new HostSpace(
        Optional.of(KUBELET),
        path ->
            path.equals(file) || path.equals(sharedWith)
                ? new Figures(freeGib * GIB, 100 * GIB)
                : new Figures(GIB, 2 * GIB));
  }

  @Test
  void onlyAFileSystemThatTheKubeletWatchesCanBeShort() {
    assertThat(host(8, KUBELET).shortage(file).map(HostShortage::getKubelet)).contains(true);
    assertThat(host(14, Path.of("/")).shortage(file)).isPresent();
    assertThat(host(15, Path.of("/")).shortage(file)).isEmpty();
    assertThat(host(1, Path.of("/mnt")).shortage(file)).isEmpty();
    assertThat(host(1, Path.of("/")).shortage(Path.of("/dev/null"))).isEmpty();
  }

  @Test
  void aFileOnATmpfsIsInMemory() throws IOException {
    HostSpace host = host(50, KUBELET);
    Path inMemory = Files.createTempFile(Path.of("/dev/shm"), "pool", "");
    try {
      assertThat(host.isInMemory(inMemory)).isTrue();
    } finally {
      Files.delete(inMemory);
    }
    // Device nodes are on a tmpfs too.
    assertThat(host.isInMemory(Path.of("/dev/null"))).isFalse();
    assertThat(host.isInMemory(Path.of("/proc/version"))).isFalse();
  }

  @Test
  void aNewDiskTellsItsUsableSizeAndWarnsOfTheHost() {
    Disk added = Disk.newBuilder().setPath(file.toString()).setFreeBytes(365L << 20).build();
    assertThat(new NewDiskNotes(host(50, KUBELET)).apply(added).getNotesList())
        .noneMatch(it -> it.contains("evicts pods"))
        .first()
        .asString()
        .startsWith("365 MiB of the disk's 1 GiB can hold data");
    assertThat(new NewDiskNotes(host(8, KUBELET)).apply(added).getNotes(1))
        .contains("only 8%", "evicts pods");
  }
}
