package io.ashlar.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class CopyPodTest {
  @Test
  void itMountsAsTheWorkloadDoesUnderSeLinux() throws IOException {
    JsonNode context =
        securityContextBeside(
            """
            {"seLinuxChangePolicy": "Recursive", "seLinuxOptions": {"level": "s0:c1"}}
            """);

    assertThat(context.path("seLinuxChangePolicy").asText()).isEqualTo("Recursive");
    assertThat(context.at("/seLinuxOptions/level").asText()).isEqualTo("s0:c1");
    assertThat(securityContextBeside("{}").has("seLinuxChangePolicy")).isFalse();
  }

  private static JsonNode securityContextBeside(String workloads) throws IOException {
    JsonNode workload =
        new ObjectMapper()
            .readTree(
                "{\"spec\": {\"nodeName\": \"n1\", \"securityContext\": %s}}".formatted(workloads));
    PodTraits traits = PodTraits.of(List.of(workload)).orElseThrow();
    return new CopyPod(null, null, "copy")
        .manifest(new CopyPod.Spec("image", Optional.of("old"), "new", false, false, traits, true))
        .at("/spec/securityContext");
  }
}
