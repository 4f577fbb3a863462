package io.ashlar.cli.command.cluster;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.ClusterId;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.ClusterView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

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
      ClusterCommands.SetId.class,
      ClusterDeclareRestore.class,
      ClusterConfirmTime.class,
      ClusterHandOver.class,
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

  @Command(
      name = "set-id",
      mixinStandardHelpOptions = true,
      description = {
        "Gives a new metadata store the id of the cluster whose nodes it refuses.",
        "Those nodes then rejoin. No disk or volume is changed."
      })
  static final class SetId extends Verb {
    @Parameters(paramLabel = "ID", description = "The nodes' cluster, as 'ashlar status' shows it.")
    private String id;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      print(
          api.call(Operations.setClusterId(ClusterId.builder().id(id).build())),
          "The cluster's id is %s. Its nodes rejoin by themselves.%n".formatted(id));
    }
  }
}
