package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.History;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.HistoryView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume acknowledge-fork}. */
@Command(
    name = "acknowledge-fork",
    mixinStandardHelpOptions = true,
    description = {
      "Chooses a volume over the others that continue its data, which ends the findings SplitBrain"
          + " and ClaimForked in this cluster.",
      "It stops no writer, and deletes nothing.",
      "Example: ashlar volume acknowledge-fork shop/data"
    })
final class VolumeAcknowledgeFork extends Verb {
  @Parameters(paramLabel = "VOLUME", description = "Its NAMESPACE/CLAIM, name or id.")
  private String volume;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    History history = api.call(Operations.acknowledgeFork(volume));
    print(history, HistoryView.text(history));
  }
}
