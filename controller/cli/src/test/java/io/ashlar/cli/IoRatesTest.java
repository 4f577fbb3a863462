package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.junit.jupiter.api.Test;

final class IoRatesTest {
  private static JsonNode sample(String node, long seconds, long ops) {
    ObjectNode volume =
        Verb.object().put("id", "v").put("node", node).put("sampledNanos", seconds * 1_000_000_000);
    volume.putObject("write").put("ops", ops).put("bytes", ops * 4096).put("nanos", ops * 500_000);
    return volume.arrayNode().add(volume);
  }

  @Test
  void ratesUseTheNodesClock() {
    IoRates rates = IoRates.between(sample("a", 10, 100), sample("a", 12, 300)).getFirst();
    assertThat(rates.write()).isEqualTo(new IoRates.Rate(100, 409_600, 0.5));
    assertThat(rates.read()).isEqualTo(new IoRates.Rate(0, 0, 0));
  }

  @Test
  void aMoveAResetOrARepeatedSampleGivesNoRate() {
    for (JsonNode after : List.of(sample("b", 12, 300), sample("a", 12, 5), sample("a", 10, 100))) {
      assertThat(IoRates.between(sample("a", 10, 100), after)).isEmpty();
    }
  }
}
