package io.ashlar.node.csi;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class MountFlagsTest {
  @Test
  void quotedCommasSeparateNoOptions() {
    assertThat(MountFlags.withoutNfs(List.of("hard,context=\"s0:c1,soft\",noatime,", "vers=4")))
        .containsExactly("context=\"s0:c1,soft\",noatime");
  }

  @Test
  void thousandsOfQuotesAreOnlyText() {
    String quotes = "\"".repeat(4080);
    assertThat(MountFlags.withoutNfs(List.of("hard," + quotes))).containsExactly(quotes);
  }
}
