package io.ashlar.controller.protection.hook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.controller.platform.orchestrator.HookPods;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class HookCommandsTest {
  private static List<String> pre(String text) {
    return HookCommands.of(Map.of(HookPods.PRE, text)).pre();
  }

  @Test
  void aCommandIsAJsonArrayOrAShellLine() {
    assertThat(pre(" [ \"fsfreeze\", \"-f\", \"/a b\" ]"))
        .containsExactly("fsfreeze", "-f", "/a b");
    for (String line : List.of("sync; date", "[ -d /data ] && sync", "[ \"$ROLE\" ] && sync")) {
      assertThat(pre(line)).containsExactly("sh", "-c", line);
    }
    assertThat(pre(" ")).isEmpty();
    assertThat(HookCommands.of(Map.of(HookPods.TIMEOUT, "90")).timeout()).hasSeconds(90);
  }

  @Test
  void malformedAnnotationsAreNamed() {
    for (String text : List.of("[\"a\"", "[\"a\", null]", "[\"a\"] b", "[\"a\", {}]")) {
      assertThatThrownBy(() -> pre(text)).hasMessageContaining(HookPods.PRE);
    }
    assertThatThrownBy(() -> HookCommands.of(Map.of(HookPods.TIMEOUT, "1h")))
        .hasMessageContaining("1s to 5m");
  }
}
