package io.ashlar.node.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class MkfsCommandsTest {
  @Test
  void xfsFeaturesArePinnedIfTheToolHasThem() {
    Path device = Path.of("device");
    assertThat(MkfsCommands.xfs(device, "[-i nrext64=0|1,\n exchange=0|1] [-n parent=0|1]"))
        .containsSequence("-i", "nrext64=0", "-i", "exchange=0", "-n", "parent=0");
    assertThat(MkfsCommands.xfs(device, "[-i sparse=0|1]"))
        .contains("sparse=1")
        .doesNotContain("nrext64=0");
  }
}
