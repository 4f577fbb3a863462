package io.ashlar.controller.metadata.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.controller.metadata.EtcdServers;
import io.ashlar.keys.KeySources;
import io.ashlar.keys.TestKeySources;
import io.ashlar.keys.WrappedKey;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.authentication.TokenRequestBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Login and renewal with the Vault binary that {@code ASHLAR_VAULT} names, on loopback. */
@Tag("server")
final class RealVaultTest {
  @TempDir Path folder;
  private String address;
  private Process server;
  private KeySources sources;

  @BeforeEach
  void start() throws Exception {
    assertThat(System.getenv("ASHLAR_VAULT"))
        .as("ASHLAR_VAULT, which the check cluster-stores sets")
        .isNotBlank();
    String listen = "127.0.0.1:" + EtcdServers.freePorts(1).getFirst();
    address = "http://" + listen;
    sources = TestKeySources.of(Optional.empty(), Optional.of(folder));
    Path log = folder.resolve("vault.log");
    server =
        command(
                "server -dev -dev-no-store-token -dev-root-token-id=root -dev-listen-address="
                    + listen)
            .redirectOutput(log.toFile())
            .start();
    for (int poll = 0;
        poll < 600 && server.isAlive() && !Files.readString(log).contains("Root Token");
        poll++) {
      Thread.sleep(200);
    }
    Files.writeString(
        folder.resolve("policy"), "path \"transit/+/k\" { capabilities = [\"update\"] }");
    vault("secrets enable transit");
    vault("write -f transit/keys/k");
    vault("policy write ashlar policy");
  }

  @AfterEach
  void stop() throws InterruptedException {
    sources.close();
    server.destroyForcibly().waitFor();
  }

  private ProcessBuilder command(String arguments) {
    ProcessBuilder builder = new ProcessBuilder(System.getenv("ASHLAR_VAULT"));
    builder.command().addAll(List.of(arguments.split(" ")));
    builder.environment().clear();
    builder
        .environment()
        .putAll(Map.of("HOME", folder.toString(), "VAULT_ADDR", address, "VAULT_TOKEN", "root"));
    return builder.directory(folder.toFile()).redirectErrorStream(true);
  }

  private String vault(String arguments) throws Exception {
    Process process = command(arguments).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output.strip();
  }

  private Map<String, String> secrets(String credential, String value) {
    return Map.of("vault-address", address, "vault-key", "k", credential, value);
  }

  @Test
  void aRenewedTokenOutlivesItsPeriod() throws Exception {
    String create = "token create -orphan -period=15s -policy=ashlar -field=token";
    Map<String, String> idle = secrets("vault-token", vault(create));
    Map<String, String> used = secrets("vault-token", vault(create));
    WrappedKey key = sources.keyring(used).newKey();
    Thread.sleep(Duration.ofSeconds(22));
    assertThat(sources.keyring(used).unwrap(key).check()).isEqualTo(key.check());
    assertThatThrownBy(() -> sources.keyring(idle).unwrap(key)).hasMessageContaining("403");
  }

  @Test
  void logsInWithAServiceAccountToken() throws Exception {
    try (ApiServer api = new ApiServer(folder)) {
      KubernetesClient client = api.client();
      var account =
          client
              .serviceAccounts()
              .inNamespace("default")
              .resource(
                  new ServiceAccountBuilder()
                      .withNewMetadata()
                      .withName("ashlar-node")
                      .endMetadata()
                      .build());
      account.create();
      var request =
          new TokenRequestBuilder().withNewSpec().withAudiences("ashlar-vault").endSpec().build();
      Files.writeString(
          folder.resolve("token"), account.tokenRequest(request).getStatus().getToken());
      Files.writeString(folder.resolve("address"), address);
      vault("auth enable kubernetes");
      vault(
          "write auth/kubernetes/config disable_local_ca_jwt=true kubernetes_ca_cert=@certificates/apiserver.crt kubernetes_host=%s token_reviewer_jwt=%s"
              .formatted(client.getMasterUrl(), client.getConfiguration().getOauthToken()));
      vault(
          "write auth/kubernetes/role/ashlar audience=ashlar-vault token_policies=ashlar"
              + " token_type=batch token_ttl=5m bound_service_account_names=ashlar-node"
              + " bound_service_account_namespaces=default");

      WrappedKey key = sources.keyring(secrets("vault-role", "ashlar")).newKey();
      vault("write -f transit/keys/k/rotate");
      assertThat(sources.keyring(secrets("vault-role", "ashlar")).renewed(key))
          .map(WrappedKey::wrappedBy)
          .contains("vault:v2");
      assertThatThrownBy(() -> sources.keyring(secrets("vault-role", "other")))
          .hasMessageContaining("invalid role");
    }
  }
}
