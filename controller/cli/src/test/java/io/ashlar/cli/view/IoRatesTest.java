package io.ashlar.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cli.client.generated.IoSample;
import io.ashlar.cli.client.generated.IoTotals;
import java.util.List;
import org.junit.jupiter.api.Test;

final class IoRatesTest {
  private static List<IoSample> sample(String node, long seconds, long ops) {
    IoTotals writes = IoTotals.builder().ops(ops).bytes(ops * 4096).nanos(ops * 500_000).build();
    return List.of(
        IoSample.builder()
            .id("v")
            .node(node)
            .sampledNanos(seconds * 1_000_000_000)
            .write(writes)
            .build());
  }

  @Test
  void ratesUseTheNodesClock() {
    IoRates rates = IoRates.between(sample("a", 10, 100), sample("a", 12, 300)).getFirst();
    assertThat(rates.write()).isEqualTo(new IoRates.Rate(100, 409_600, 0.5));
    assertThat(rates.read()).isEqualTo(new IoRates.Rate(0, 0, 0));
  }

  @Test
  void aMoveAResetOrARepeatedSampleGivesNoRate() {
    for (List<IoSample> after :
        List.of(sample("b", 12, 300), sample("a", 12, 5), sample("a", 10, 100))) {
      assertThat(IoRates.between(sample("a", 10, 100), after)).isEmpty();
    }
  }
}
