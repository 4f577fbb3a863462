package io.ashlar.cli;

import io.ashlar.cli.Failures.Failure;
import picocli.CommandLine.Command;

/** {@code ashlar cluster}. */
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    description = "The cluster as a whole.",
    subcommands = {ClusterCommands.Get.class, ClusterRecover.class, ClusterDiscard.class})
final class ClusterCommands {
  @Command(
      name = "get",
      mixinStandardHelpOptions = true,
      description = "Shows the feature level, what it waits for, and unreadable records.")
  static final class Get extends Verb {
    @Override
    void run(Api api) throws Failure, InterruptedException {
      print(api.get("/cluster"), new ClusterView());
    }
  }
}
