package io.ashlar.node.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

final class NfsClientTest {
  @Test
  void optionsOfOtherFileSystemsAreDroppedAndSoftMountsRefused() {
    assertThat(NfsClient.options(List.of("discard,actimeo=1", "vers=3", "noexec")))
        .containsExactly("actimeo=1", "noexec");
    assertThatThrownBy(() -> NfsClient.options(List.of("noac,soft")))
        .hasMessageContaining("can lose writes");
  }
}
