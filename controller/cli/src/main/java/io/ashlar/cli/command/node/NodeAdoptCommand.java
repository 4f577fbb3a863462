package io.ashlar.cli.command.node;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.AdoptionOutcome;
import io.ashlar.cli.client.generated.AdoptionRequest;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar node adopt}. */
@Command(
    name = "adopt",
    mixinStandardHelpOptions = true,
    description = {
      "Has another node take over the disks of a node that is off, or was reinstalled.",
      "Attach all disks of a pool to a node that has no replica in their class; its empty pool is"
          + " replaced. The replicas resync only what they have missed, and an old node that is off"
          + " is removed from the cluster."
    })
final class NodeAdoptCommand extends Verb {
  @Parameters(paramLabel = "OLD", description = "The node that had the disks.")
  private String from;

  @Option(
      names = "--on",
      paramLabel = "NEW",
      required = true,
      description = "The node to which they are attached now.")
  private String to;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    AdoptionOutcome outcome =
        api.call(Operations.adoptNode(from, AdoptionRequest.builder().node(to).build()));
    print(
        outcome,
        "Node %s has adopted the disks of node %s (classes: %s).%n"
            .formatted(to, from, String.join(", ", outcome.diskClasses())));
    if (!outcome.refusals().isEmpty()) {
      throw new Failure(
          ExitCodes.FAILED,
          "some disks were not adopted: " + String.join("; ", outcome.refusals()),
          "Repeat the command once they are attached, here or on another node.");
    }
  }
}
