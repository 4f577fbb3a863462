package io.ashlar.node.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.disk.FileSizePolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PoolFileSettingsTest {
  private static final long GIB = 1L << 30;

  @TempDir Path folder;

  private FileSizePolicy startWith(String size) throws IOException {
    return PoolFileSettings.parse(size, true).apply(folder.resolve("disk"), 1);
  }

  @Test
  void aNewFileGrowsUntilItIsGivenASize() throws IOException {
    new PoolFileSettings(PoolFileSettings.Sizing.DEFAULT, DiskSettings.FILE_BYTES_MIN, true)
        .createConfigured(folder.resolve("disk"));
    assertThat(startWith("").growsOnDemand()).isTrue();
    assertThat(startWith("4G")).isEqualTo(new FileSizePolicy.Fixed(4 * GIB));
    assertThat(startWith("")).isEqualTo(new FileSizePolicy.Fixed(0));
  }

  @Test
  void aFileOfAnEarlierReleaseGrowsOnlyOnRequest() throws IOException {
    Files.createFile(folder.resolve("disk"));
    assertThat(startWith("")).isEqualTo(new FileSizePolicy.Fixed(0));
    assertThat(startWith("auto").growsOnDemand()).isTrue();
    assertThat(startWith("").growsOnDemand()).isTrue();
  }

  @Test
  void noFileIsCreatedOnATmpfs() {
    Path file = Path.of("/dev/shm", folder.getFileName().toString());
    assertThatThrownBy(() -> PoolFileSettings.parse("", false).createConfigured(file))
        .hasMessageContaining("tmpfs")
        .hasMessageContaining("node.dataDir");
    assertThat(file).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    // file, free, host, files, limit; in GiB
    "2, 90, 100, 1, 50", // half of the host
    "2, 40, 100, 1, 22", // a fifth stays free
    "2, 10, 20, 1, 4", // 15% and 5 GiB stay free
    "2, 40, 100, 2, 12",
    "60, 5, 100, 1, 60" // it never shrinks
  })
  void aGrowingFileLeavesTheHostItsSpace(long file, long free, long host, int files, long limit) {
    long slack = 1 << 20; // percentages are rounded
    assertThat(
            new GrowingFile(folder, files)
                .limitBytes(file * GIB, free * GIB + slack, host * GIB + 100))
        .isEqualTo(limit * GIB);
  }
}
