package io.ashlar.node.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StateDirTest {
  @TempDir Path folder;

  @Test
  void theClusterIsKnownToTheNextProcess() throws IOException {
    try (StateDir first = StateDir.open(folder, Host.rng())) {
      assertThat(first.cluster()).isEmpty();
      first.keepCluster("0123456789abcdef");
    }
    try (StateDir next = StateDir.open(folder, Host.rng())) {
      assertThat(next.cluster()).contains("0123456789abcdef");
    }
  }

  /** A node that took it for an id did not start any more. */
  @Test
  void anEmptyFileIsNoCluster() throws IOException {
    Files.createFile(folder.resolve("cluster"));
    try (StateDir dir = StateDir.open(folder, Host.rng())) {
      assertThat(dir.cluster()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"id", "cluster"})
  void aCorruptFileIsNamedWithTheRemedy(String name) throws IOException {
    Path file = Files.write(folder.resolve(name), new byte[] {-1, 'x'});
    assertThatThrownBy(
            () -> {
              try (StateDir dir = StateDir.open(folder, Host.rng())) {
                var _ = dir.cluster();
              }
            })
        .hasMessageContainingAll(file + " is corrupt", "Delete it");
  }
}
