package io.ashlar.cli.command.cluster;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.NewHandOver;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.Confirmation;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code ashlar cluster hand-over}. */
@Command(
    name = "hand-over",
    mixinStandardHelpOptions = true,
    description = {
      "Gives a namespace's tenants the data of earlier namespaces of its name.",
      "They can then read and restore the backups, snapshots and trash that bear this name, from"
          + " this cluster and from any other that shares a target.",
      "Example: ashlar cluster hand-over shop --yes"
    })
final class ClusterHandOver extends Verb {
  @Parameters(paramLabel = "NAMESPACE", description = "The namespace as it exists now.")
  private String namespace;

  @Mixin private Confirmation confirmation;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    confirmation.require(
        "Let the tenants of namespace %s read all earlier data of that name?".formatted(namespace),
        "nothing was handed over");
    print(
        api.call(Operations.handOverNamespace(NewHandOver.builder().namespace(namespace).build())),
        "The tenants of namespace %s now have its earlier backups, snapshots and trash.%n"
            .formatted(namespace));
  }
}
