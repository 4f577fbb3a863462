package io.ashlar.sanity.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.StringReader;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;
import picocli.CommandLine;

/** The pod benchmark's options and reports, with made-up samples. */
final class PodBenchTest {
  private static Results results() {
    Results results = new Results();
    for (double speed : new double[] {9_000, 1_000, 2_000}) {
      results.add(Cell.READ_1, Subject.ASHLAR_3, new Sample(speed, 12, 1, 70, 90));
    }
    results.add(Cell.READ_1, Subject.RAW, new Sample(4_000, 3, 1, 20, 30));
    results.add(Cell.PGBENCH_1, Subject.RAW, new Sample(500, Double.NaN, 1, 2, 3));
    return results;
  }

  @Test
  void tablesHaveMediansAndRatiosAndLeaveOutWhatWasNotMeasured() {
    assertThat(SpeedTables.render(results()))
        .contains(
            "QD1 (IOPS) | 4,000 | 2,000 |", "(TPS) | 500 |  |", "QD1 | 0.50 |", "QD1 | 20 | 70 |")
        .endsWith("QD1 | 3.0 | 12.0 |\n\n");
  }

  @Test
  void roundTripsLeaveOutTheTimeThatNoDelayChanges() {
    SortedMap<Integer, Results> byDelay = new TreeMap<>();
    for (int delay : List.of(1, 3)) {
      assertThat(SpeedTables.roundTrips(byDelay)).isEmpty();
      double millis = 0.7 + 3 * 2 * delay;
      byDelay.put(delay, new Results());
      byDelay.get(delay).add(Cell.SYNC_1, Subject.ASHLAR_3, new Sample(1000 / millis, 1, 1, 2, 3));
    }
    assertThat(SpeedTables.roundTrips(byDelay))
        .endsWith("--:|\n| 4 KiB write + fdatasync | 3.00 |\n\n");
  }

  @Test
  void theChartIsWellFormedAndItsBarsAreProportional() throws Exception {
    String svg = SpeedChart.render(results());
    var bars =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(svg)))
            .getElementsByTagName("rect");
    assertThat(
            IntStream.range(1, bars.getLength())
                .mapToObj(i -> bars.item(i).getAttributes().getNamedItem("width").getNodeValue()))
        .containsExactly("250", "125", "250");
  }

  @Test
  void badOptionsAreRefusedBeforeAnythingStarts() {
    assertThatThrownBy(parsed("--rounds=0")::call).hasMessageContaining("--rounds 0: use 1 to");
    assertThatThrownBy(parsed("--subjects=ceph,ashlar-3", "--cells=pgbench-1")::call)
        .hasMessageContaining("No cell of [pgbench-1] applies to [ceph, ashlar-3]");
    assertThatThrownBy(() -> parsed("--cells=reed")).hasMessageContaining("read-32");
  }

  private static PodBenchMain parsed(String... options) {
    return CommandLine.populateCommand(
        new PodBenchMain(),
        Stream.concat(Stream.of("top", "work"), Stream.of(options)).toArray(String[]::new));
  }
}
