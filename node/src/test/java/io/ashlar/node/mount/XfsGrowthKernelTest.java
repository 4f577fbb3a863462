package io.ashlar.node.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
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
}
