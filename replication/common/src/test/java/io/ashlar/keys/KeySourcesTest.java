package io.ashlar.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Vault login and token renewal, against a mock on loopback. */
final class KeySourcesTest {
  @TempDir Path login;
  private TransitServer vault;
  private KeySources sources;

  @BeforeEach
  void start() throws IOException {
    vault = new TransitServer(null);
    vault.rotate("ashlar");
    Files.writeString(login.resolve("address"), address(vault) + "/\n");
    Files.writeString(login.resolve("token"), vault.jwt);
    sources = TestKeySources.of(Optional.empty(), Optional.of(login));
  }

  @AfterEach
  void stop() {
    sources.close();
    vault.close();
  }

  private static String address(TransitServer server) {
    return "http://127.0.0.1:" + server.port();
  }

  private static Map<String, String> secrets(TransitServer server, String name, String value) {
    return new HashMap<>(
        Map.of("vault-address", address(server), "vault-key", "ashlar", name, value));
  }

  @Test
  void logsInWithTheCurrentServiceAccountToken() throws IOException {
    Map<String, String> secrets = secrets(vault, "vault-role", "ashlar");
    WrappedKey key = sources.keyring(secrets).newKey();
    vault.jwt = "rotated";
    assertThatThrownBy(() -> sources.keyring(secrets)).hasMessageContaining("login: 403");
    Files.writeString(login.resolve("token"), "rotated");
    assertThat(sources.keyring(secrets).unwrap(key).check()).isEqualTo(key.check());
  }

  @Test
  void aSecretCannotChooseWhereTheLoginGoes() throws IOException {
    try (TransitServer other = new TransitServer(null)) {
      Map<String, String> secrets = secrets(other, "vault-role", "ashlar");
      assertThatThrownBy(() -> sources.keyring(secrets)).hasMessageContaining("vault.address");
      assertThatThrownBy(() -> Keyring.of(secrets, Optional.empty()))
          .hasMessageContaining("vault.address");
      assertThat(other.asked).isEmpty();
    }
    Map<String, String> secrets = secrets(vault, "vault-role", "ashlar");
    secrets.put("vault-namespace", "team");
    sources.keyring(secrets).newKey();
    assertThat(vault.asked)
        .containsExactly("/v1/auth/kubernetes/login", "team/v1/transit/encrypt/ashlar");
  }

  @Test
  void aUsedTokenIsRenewedThroughAnOutage() throws InterruptedException {
    sources.keyring(secrets(vault, "vault-token", TransitServer.TOKEN));
    assertThat(vault.renewals.tryAcquire(2, 60, TimeUnit.SECONDS)).isTrue();
    vault.seal(true);
    vault.renewals.drainPermits();
    assertThat(vault.renewals.tryAcquire(2, 60, TimeUnit.SECONDS)).isTrue();
  }
}
