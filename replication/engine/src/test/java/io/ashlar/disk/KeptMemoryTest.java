package io.ashlar.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.store.cache.WriteBackDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On this machine's own memory. */
final class KeptMemoryTest {
  private static final Path SHARED_MEMORY = Path.of("/dev/shm");

  private Path folder;

  @BeforeEach
  void needsMemory() throws IOException {
    assumeTrue(
        Files.isWritable(SHARED_MEMORY) && Files.getFileStore(SHARED_MEMORY).type().equals("tmpfs"),
        "no tmpfs in " + SHARED_MEMORY);
    folder = Files.createTempDirectory(SHARED_MEMORY, "kept");
  }

  @AfterEach
  void freeIt() throws IOException {
    if (folder != null) {
      Files.deleteIfExists(folder.resolve("m"));
      Files.delete(folder);
    }
  }

  private KeptMemory open(long random) throws IOException {
    return KeptMemory.open(folder.resolve("m"), () -> random);
  }

  @Test
  void isTheSameForTheNextProcess() throws IOException {
    try (KeptMemory memory = open(5)) {
      assertThat(memory.id()).isEqualTo(5);
      memory.partOf(1).orElseThrow().putLong(4096, 77);
      assertThatThrownBy(() -> open(6)).hasMessageContaining("in use by another process");
    }
    try (KeptMemory memory = open(6)) {
      assertThat(memory.id()).isEqualTo(5);
      assertThat(memory.partOf(1).orElseThrow().getLong(4096)).isEqualTo(77);
    }
    Files.delete(folder.resolve("m"));
    try (KeptMemory memory = open(6)) {
      assertThat(memory.id()).isEqualTo(6);
    }
  }

  @Test
  void eachDiskHasItsOwn() throws IOException {
    try (KeptMemory memory = open(5)) {
      Set<ByteBuffer> parts = new HashSet<>();
      int disks = 0;
      while (memory.partOf(100 + disks).isPresent()) {
        ByteBuffer part = memory.partOf(100 + disks).orElseThrow();
        part.putInt(8192, disks++);
        parts.add(part);
      }
      assertThat(disks).isEqualTo(32);
      assertThat(parts).hasSize(32);
      assertThat(memory.partOf(107).orElseThrow().getInt(8192)).isEqualTo(7);
    }
  }

  @Test
  void aDiskIsNoMemory(@TempDir Path disk) throws IOException {
    assumeTrue(!Files.getFileStore(disk).type().equals("tmpfs"), disk + " is in memory");
    assertThatThrownBy(() -> KeptMemory.open(disk.resolve("m"), () -> 5))
        .hasMessageContaining("not on a tmpfs");
    assertThat(disk).isEmptyDirectory();
  }

  @Test
  void aDiskGetsItsPartBackInAnyOpeningOrder() throws IOException {
    try (KeptMemory memory = open(5)) {
      for (long disk = 1; disk <= 2; disk++) {
        memory
            .partOf(disk)
            .orElseThrow()
            .order(ByteOrder.LITTLE_ENDIAN)
            .put(0, "ASHLARW2".getBytes(StandardCharsets.US_ASCII))
            .putLong(8, disk);
      }
    }
    try (KeptMemory memory = open(5)) {
      assertThat(WriteBackDisk.lastUsedBy(memory.partOf(3).orElseThrow())).isEmpty();
      assertThat(WriteBackDisk.lastUsedBy(memory.partOf(2).orElseThrow())).hasValue(2);
      assertThat(WriteBackDisk.lastUsedBy(memory.partOf(1).orElseThrow())).hasValue(1);
    }
  }
}
