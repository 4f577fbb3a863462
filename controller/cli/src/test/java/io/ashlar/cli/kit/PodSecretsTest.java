package io.ashlar.cli.kit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cli.support.Failure;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class PodSecretsTest {
  private static Map<String, String> entries(int status, String body) throws Failure {
    return PodSecrets.entries("keys", status, body.getBytes(UTF_8));
  }

  @Test
  void onlyAPodOfTheChartUsesItsServiceAccount() {
    assertThat(PodSecrets.of(Map.of("KUBERNETES_SERVICE_HOST", "fd00::1"))).isEmpty();
    assertThat(PodSecrets.of(Map.of("POD_NAMESPACE", "ashlar"))).isEmpty();
    assertThat(PodSecrets.of(Map.of("KUBERNETES_SERVICE_HOST", "fd00::1", "POD_NAMESPACE", "a")))
        .map(PodSecrets::server)
        .contains("https://[fd00::1]:443");
  }

  @Test
  void decodesTheEntries() throws Failure {
    assertThat(entries(200, "{\"data\": {\"AWS_ACCESS_KEY_ID\": \"dGVzdA==\"}}"))
        .isEqualTo(Map.of("AWS_ACCESS_KEY_ID", "test"));
  }

  @Test
  void aFailureNamesTheSecretButQuotesNoContent() {
    assertThatThrownBy(() -> entries(404, "{}")).hasMessage("Secret keys does not exist");
    assertThatThrownBy(() -> entries(403, "{}")).hasMessageContaining("may not read Secret keys");
    assertThatThrownBy(() -> entries(500, "{}")).hasMessageContaining("500");
    assertThatThrownBy(() -> entries(200, "{\"data\": hidden"))
        .hasMessageContaining("Secret keys")
        .hasMessageNotContaining("hidden");
  }
}
