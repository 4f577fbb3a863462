package io.ashlar.cli.command.diagnostics;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.Call;
import io.ashlar.cli.client.binding.Document;
import io.ashlar.cli.client.generated.IoList;
import io.ashlar.cli.client.generated.IoSample;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.IoRates;
import io.ashlar.cli.view.IoRatesView;
import io.ashlar.cli.view.Terminal;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar top}. */
@Command(
    name = "top",
    mixinStandardHelpOptions = true,
    description = {
      "Shows live IOPS, throughput and latency of attached volumes.",
      "Latency is the mean inside the node daemon, including replication. LIMIT WAIT is the further"
          + " wait for an IOPS or bandwidth limit."
    })
public final class TopCommand extends Verb {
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
  protected void run(Api api) throws Failure, InterruptedException {

    Duration pause = duration(interval);
    require(pause.toSeconds() >= 1, "--interval must be at least 1s");
    require(count >= 0 && limit > 0, "--count must be at least 0, and --limit at least 1");
    Call<IoList> sample = Operations.listIo().volume(volume);
    List<IoSample> before = api.call(sample).items();
    for (int done = 0; (count == 0 || done < count) && !out().checkError(); done++) {
      Thread.sleep(pause);
      List<IoSample> after = api.call(sample).items();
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
    print(Document.listOfRecords(busiest), new IoRatesView().table(busiest));
    out().flush();
  }
}
