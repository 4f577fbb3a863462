package io.ashlar.cli.internal.command.volume;

import io.ashlar.cli.internal.Failure;
import io.ashlar.cli.internal.client.Api;
import io.ashlar.cli.internal.client.generated.History;
import io.ashlar.cli.internal.client.generated.Operations;
import io.ashlar.cli.internal.command.Verb;
import io.ashlar.cli.internal.view.HistoryView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume history}. */
@Command(
    name = "history",
    mixinStandardHelpOptions = true,
    description = {
      "Lists the restore points of a claim, and what holds each until when.",
      "It covers the claim's earlier volumes, the trash and all backup targets, also if the claim"
          + " is deleted.",
      "Example: ashlar volume history shop/data --at '2h ago'"
    })
final class VolumeHistory extends Verb {
  @Parameters(paramLabel = "VOLUME", description = "Its NAMESPACE/CLAIM, name or id.")
  private String volume;

  @Option(
      names = "--at",
      paramLabel = "WHEN",
      description = "Only the point with the data of this age or time.")
  private String at = "";

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    History history = api.call(Operations.getHistory(volume).at(at));
    print(history, HistoryView.text(history));
  }
}
