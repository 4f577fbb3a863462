package io.ashlar.cli;

import static io.ashlar.model.Invariants.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.cli.Failures.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar top}. */
@Command(
    name = "top",
    mixinStandardHelpOptions = true,
    description = {
      "Shows live IOPS, throughput and latency of attached volumes.",
      "Latency is the mean inside the node daemon, including replication."
    })
final class TopCommand extends Verb implements View {
  /** The values of {@code --sort}. */
  enum Order {
    iops,
    throughput,
    latency;

    double key(IoRates it) {
      return switch (this) {
        case iops -> it.read().iops() + it.write().iops();
        case throughput -> (double) (it.read().bytesPerSecond() + it.write().bytesPerSecond());
        case latency -> Math.max(it.read().latencyMillis(), it.write().latencyMillis());
      };
    }
  }

  @Option(names = "--volume", paramLabel = "VOLUME", description = "Only this volume.")
  private String volume = "";

  @Option(names = "--sort", paramLabel = "KEY", description = "One of ${COMPLETION-CANDIDATES}.")
  private Order order = Order.iops;

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      description = "Between updates. Default: ${DEFAULT-VALUE}.")
  private String interval = "2s";

  @Option(
      names = "--count",
      paramLabel = "N",
      description = "Number of updates; 0 is endless. Default: 0 on a terminal, else 1.")
  private int count = Terminal.console().isPresent() ? 0 : 1;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Volumes to show. Default: ${DEFAULT-VALUE}.")
  private int limit = 20;

  @Override
  void run(Api api) throws Failure, InterruptedException {

    Duration pause = duration(interval);
    require(pause.toSeconds() >= 1, "--interval must be at least 1s");
    require(count >= 0 && limit > 0, "--count must be at least 0, and --limit at least 1");
    String path = "/io?volume=" + Api.part(volume);
    JsonNode before = api.get(path).path("items");
    for (int done = 0; (count == 0 || done < count) && !out().checkError(); done++) {
      Thread.sleep(pause);
      JsonNode after = api.get(path).path("items");
      show(IoRates.between(before, after));
      before = after;
    }
  }

  private void show(List<IoRates> rates) {
    List<IoRates> busiest =
        rates.stream()
            .sorted(
                Comparator.comparingDouble(order::key).reversed().thenComparing(IoRates::volume))
            .limit(limit)
            .toList();
    if (count != 1 && format().isText() && Terminal.console().isPresent()) {
      out().print(Terminal.clearScreen());
    }
    print(new ObjectMapper().valueToTree(Map.of("items", busiest)), this);
    out().flush();
  }

  @Override
  public List<String> columns() {
    return List.of(
        "VOLUME",
        "NODE",
        "READ IOPS",
        "READ/s",
        "READ LAT",
        "WRITE IOPS",
        "WRITE/s",
        "WRITE LAT",
        "FLUSH LAT",
        "ERRORS");
  }

  @Override
  public List<String> row(JsonNode rates) {
    List<String> cells =
        new ArrayList<>(List.of(rates.path("volume").asText(), rates.path("node").asText()));
    for (JsonNode rate : List.of(rates.path("read"), rates.path("write"))) {
      cells.add(Long.toString(Math.round(rate.path("iops").asDouble())));
      cells.add(Sizes.text(rate.path("bytesPerSecond")));
      cells.add(latency(rate));
    }
    cells.add(latency(rates.path("flush")));
    cells.add(rates.path("errors").asText());
    return cells;
  }

  private static String latency(JsonNode rate) {
    return rate.path("iops").asDouble() == 0
        ? "-"
        : String.format(Locale.ROOT, "%.2f ms", rate.path("latencyMillis").asDouble());
  }
}
