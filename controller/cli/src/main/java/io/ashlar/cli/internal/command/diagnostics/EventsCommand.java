package io.ashlar.cli.internal.command.diagnostics;

import io.ashlar.cli.internal.Failure;
import io.ashlar.cli.internal.client.Api;
import io.ashlar.cli.internal.client.generated.Operations;
import io.ashlar.cli.internal.command.Verb;
import io.ashlar.cli.internal.view.EventView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar events}. */
@Command(
    name = "events",
    mixinStandardHelpOptions = true,
    description = "Lists recent events and changes, newest first.")
public final class EventsCommand extends Verb {
  @Option(names = "--volume", paramLabel = "VOLUME", description = "Only events of this volume.")
  private String volume = "";

  @Option(names = "--node", paramLabel = "NODE", description = "Only events of this node.")
  private String node = "";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "From 1 to 1000. Default: ${DEFAULT-VALUE}.")
  private int limit = 50;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    printList(
        api.call(Operations.listEvents().volume(volume).node(node).limit(limit)), new EventView());
  }
}
