package io.ashlar.cli.command.volume;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.Document;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.PowerLossWait;
import io.ashlar.cli.client.generated.StoppedWait;
import io.ashlar.cli.command.Confirmation;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.Terminal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume stop-waiting}. */
@Command(
    name = "stop-waiting",
    mixinStandardHelpOptions = true,
    description = {
      "Ends the wait for missing replicas after a power loss.",
      "All flushed (fsynced) data is kept. Unflushed writes that survived only on the missing"
          + " replicas are discarded, and a mount that outlived the power loss gets I/O errors."
          + " The same happens by itself after five minutes.",
      "Example: ashlar volume stop-waiting data"
    })
final class VolumeStopWaiting extends Verb {
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "VOLUME",
      description = "Its name, id or NAMESPACE/CLAIM.")
  private String volume;

  @Option(names = "--all", description = "Every volume that waits, or would when it is used.")
  private boolean all;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    require(all == (volume == null), "give either VOLUME or --all");
    String id = all ? "" : api.call(Operations.getVolume(volume)).id();
    List<PowerLossWait> waits =
        api.call(Operations.listPowerLossWaits()).items().stream()
            .filter(wait -> all || wait.id().equals(id))
            .toList();
    if (!waits.isEmpty() && !yes) {
      Confirmation.ask(question(waits), "the wait was not ended");
    }
    List<Document> outcomes = new ArrayList<>();
    StringBuilder text = new StringBuilder();
    List<Failure> failures = new ArrayList<>();
    for (PowerLossWait wait : waits) {
      String name = Terminal.printable(wait.name());
      try {
        api.restartTimeout(timeout());
        StoppedWait outcome = api.call(Operations.stopWaiting(wait.id()));
        outcomes.add(Document.of(outcome).withId(wait.id()));
        text.append(
            outcome.stopped()
                ? "volume %s continues without %s\n"
                    .formatted(name, names(outcome.missingNodes().stream()))
                : "volume %s no longer waits\n".formatted(name));
      } catch (Failure failed) {
        if (!all) {
          throw failed;
        }
        failures.add(failed);
        notes().println("volume " + name + ": " + Terminal.printable(failed.getMessage()));
      }
    }
    if (waits.isEmpty()) {
      text.append(
              all ? "no volume waits" : "volume " + Terminal.printable(volume) + " does not wait")
          .append(" for replicas after a power loss\n");
    }
    print(Document.listOf(outcomes), text.toString());
    if (!failures.isEmpty()) {
      throw new Failure(
          failures.getFirst().exitCode(),
          "%d of %d waits were not ended".formatted(failures.size(), waits.size()));
    }
  }

  private static String question(List<PowerLossWait> waits) {
    boolean inUse = waits.stream().anyMatch(PowerLossWait::inUse);
    return "Discard the unflushed writes to %s that survived only on %s%s?"
        .formatted(
            waits.size() == 1
                ? "volume " + Terminal.printable(waits.getFirst().name())
                : waits.size() + " volumes",
            names(waits.stream().flatMap(wait -> wait.missingNodes().stream())),
            inUse ? ", and fail the mounts that outlived the power loss" : "");
  }

  private static String names(Stream<String> nodes) {
    return nodes.map(Terminal::printable).distinct().sorted().collect(Collectors.joining(", "));
  }
}
