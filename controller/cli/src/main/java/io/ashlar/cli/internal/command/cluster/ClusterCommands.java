package io.ashlar.cli.internal.command.cluster;

import io.ashlar.cli.internal.Failure;
import io.ashlar.cli.internal.client.Api;
import io.ashlar.cli.internal.client.generated.Operations;
import io.ashlar.cli.internal.command.Verb;
import io.ashlar.cli.internal.view.ClusterView;
import picocli.CommandLine.Command;

/** {@code ashlar cluster}. */
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    description = "The cluster as a whole.",
    subcommands = {
      ClusterCommands.Get.class,
      ClusterRecover.class,
      ClusterRecoveryKit.class,
      ClusterDiscard.class,
      ClusterRotateCa.class
    })
public final class ClusterCommands {
  @Command(
      name = "get",
      mixinStandardHelpOptions = true,
      description = "Shows the feature level, what it waits for, and unreadable records.")
  static final class Get extends Verb {
    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      print(api.call(Operations.getCluster()), new ClusterView());
    }
  }
}
