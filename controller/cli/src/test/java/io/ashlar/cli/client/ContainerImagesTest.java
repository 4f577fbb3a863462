package io.ashlar.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import org.junit.jupiter.api.Test;

final class ContainerImagesTest {
  @Test
  void onlyTheLocalNameIsNeverPulled() {
    assertThat(policyOf("ashlar.io/ashlar:0.7.0")).isEqualTo("Never");
    assertThat(policyOf("ashlar.io.example.com/ashlar:0.7.0")).isEqualTo("IfNotPresent");
  }

  private static String policyOf(String image) {
    return ContainerImages.set(JsonNodeFactory.instance.objectNode(), image)
        .get("imagePullPolicy")
        .asText();
  }
}
