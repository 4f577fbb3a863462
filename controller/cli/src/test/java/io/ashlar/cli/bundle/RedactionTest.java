package io.ashlar.cli.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RedactionTest {
  @Test
  void credentialsGoAndTheirContextStays() {
    Random random = new Random(1);
    for (String form :
        List.of(
            "Bearer %s",
            "--vault-token=%s",
            "PASSWORD: %s",
            "\"secretAccessKey\" : \"a %s\"",
            "https://user:%s@host/",
            "hvs.%s",
            "eyJ%s",
            "ashlar-session-%s",
            "-----BEGIN EC PRIVATE KEY-----\n%s\n-----END EC PRIVATE KEY-----")) {
      for (int round = 0; round < 20; round++) {
        String secret = HexFormat.of().toHexDigits(random.nextLong());
        assertThat(Redaction.of("volume=a " + form.formatted(secret) + " node=b"))
            .doesNotContain(secret)
            .startsWith("volume=a ")
            .endsWith(" node=b");
      }
    }
  }

  @Test
  void jsonKeepsItsStructure() {
    ObjectNode pod =
        JsonNodeFactory.instance.objectNode().put("token", "x").put("secretName", "kept");
    pod.putArray("env").add("x");
    pod.putArray("args").add("--password=x").add(1);
    assertThat(Redaction.of(pod).toString())
        .isEqualTo(
            "{\"token\":\"REDACTED\",\"secretName\":\"kept\",\"args\":[\"--password=REDACTED\",1]}");
  }
}
