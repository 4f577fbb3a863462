package io.ashlar.cli.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CachedDiskCheckTest {
  @TempDir Path sys;

  private void write(String attribute, String value) throws IOException {
    Files.createDirectories(sys.resolve(attribute).getParent());
    Files.writeString(sys.resolve(attribute), value + "\n");
  }

  @Test
  void namesTheTopOfAnLvmCacheAndTheDisksBeneathIt() throws IOException {
    for (String link :
        List.of(
            "dm-2/slaves/dm-0",
            "dm-2/slaves/dm-1",
            "dm-0/slaves/sda1",
            "dm-1/slaves/sdb",
            "sda/sda1/partition")) {
      write(link, "");
    }
    Files.createSymbolicLink(sys.resolve("sda1"), sys.resolve("sda/sda1"));
    write("dm-1/dm/name", "vg-pool_wcorig");
    write("dm-2/dm/name", "vg-pool");
    assertThat(CachedDiskCheck.run(sys))
        .extracting(Check::detail)
        .containsExactly("use /dev/mapper/vg-pool, not sda or sdb");
  }

  @Test
  void warnsOfABcacheThatTheLogWouldBypass() throws IOException {
    write("bcache0/bcache/cache_mode", "writethrough [writeback] writearound none");
    write("bcache0/bcache/sequential_cutoff", "4.0M");
    assertThat(CachedDiskCheck.run(sys).getFirst().result()).isEqualTo(Check.Result.warning);
    write("bcache0/bcache/sequential_cutoff", "0.0k");
    assertThat(CachedDiskCheck.run(sys).getFirst().result()).isEqualTo(Check.Result.ok);
  }
}
