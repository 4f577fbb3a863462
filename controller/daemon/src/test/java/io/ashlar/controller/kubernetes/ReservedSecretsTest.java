package io.ashlar.controller.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.controller.metadata.keys.KeyEntries;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The controllers' own Secrets never reach a node. */
final class ReservedSecretsTest {
  @Test
  void theyAreRefusedWithoutBeingRead() {
    Set<String> reserved = Set.of("ashlar-ca", "ashlar-cluster-key");
    var environment = new KubernetesBackupEnvironment(null, "ashlar", null, reserved);
    for (String name : reserved) {
      assertThatThrownBy(() -> environment.secret(name))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("ashlar/" + name + " must stay on the controllers");
    }
  }

  @Test
  void ofOtherSecretsOnlyTheKeyIsPassedOn() {
    assertThat(KeyEntries.of(Map.of("tls.key", "a", "encryption-key", "b", "vault-token", "c")))
        .containsOnlyKeys("encryption-key", "vault-token");
  }
}
