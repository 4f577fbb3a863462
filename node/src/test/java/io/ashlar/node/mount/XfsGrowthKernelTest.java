package io.ashlar.node.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("kernel")
final class XfsGrowthKernelTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir Path folder;

  private String run(String script) throws IOException {
    return ChildProcess.require(LIMIT, List.of("bash", "-ec", "cd $0;" + script, folder.toString()))
        .output();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "pg-data"})
  void theSuperblockOnDiskHasTheNewSizeAndKeepsItsLabel(String label) throws IOException {
    Path mountPoint = Files.createDirectory(folder.resolve("mount"));
    run("truncate -s 512M disk; mkfs.xfs -q -d size=320m -L '%s' disk".formatted(label));
    run("mount -o loop disk mount");
    try {
      XfsGrowth.grow(mountPoint, LIMIT);
      assertThat(run("xfs_db -r -c 'sb 0' -c 'print dblocks' -c label disk"))
          .contains("dblocks = 131072", "label = \"" + label + '"');
    } finally {
      run("umount mount");
    }
  }

  /** Crashes with the growth, and directories in the new space, only in the log. */
  private void crashAfter(String growth, String logOptions) throws IOException {
    run(
        """
        mkdir mount; truncate -s 1G disk; mkfs.xfs -q -d size=320m disk
        mount -o loop,%s disk mount; trap 'umount mount' EXIT
        %s
        mkdir mount/{1..200}; for d in mount/*; do echo data >$d/file; done
        sync mount/*/file; xfs_io -x -c 'shutdown -f' mount
        """
            .formatted(logOptions, growth));
    assertThat(run("xfs_db -r -c 'sb 0' -c 'print dblocks' disk")).contains("dblocks = 81920");
  }

  @ParameterizedTest
  @ValueSource(strings = {"logbsize=32k", "logbsize=256k"})
  void aGrowthThatIsOnlyInTheLogIsCopiedToTheSuperblock(String logOptions) throws IOException {
    crashAfter("xfs_growfs -D 131072 mount; xfs_growfs -D 200000 mount", logOptions);

    assertThat(XfsGrowthRecovery.complete(folder.resolve("disk"), LIMIT)).isTrue();
    assertThat(run("xfs_db -r -c 'sb 0' -c 'print dblocks agcount crc' disk"))
        .contains("dblocks = 200000", "agcount = 10", "(correct)");
    assertThat(XfsGrowthRecovery.complete(folder.resolve("disk"), LIMIT)).isFalse();
    assertThat(run("mount -o loop disk mount; cat mount/*/file | wc -l; umount mount"))
        .contains("200");
    run("xfs_repair -n -f disk");
  }

  @Test
  void withoutAGrowthInTheLogALargerDeviceChangesNothing() throws IOException {
    crashAfter("", "logbsize=32k");
    assertThat(XfsGrowthRecovery.complete(folder.resolve("disk"), LIMIT)).isFalse();
  }
}
