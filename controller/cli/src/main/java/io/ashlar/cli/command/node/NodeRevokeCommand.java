package io.ashlar.cli.command.node;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.NodeRevocation;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.Confirmation;
import io.ashlar.cli.support.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar node revoke}. */
@Command(
    name = "revoke",
    mixinStandardHelpOptions = true,
    description = {
      "Revokes a node's certificates and join tokens.",
      "Controllers and other nodes disconnect it until it has a new token. On Kubernetes, a node"
          + " that is still in the cluster gets a new certificate by itself."
    })
final class NodeRevokeCommand extends NodeCommands.NodeVerb {
  @Option(
      names = "--tokens-only",
      description = "Keep its certificate, so that it stays in service.")
  private boolean tokensOnly;

  @Mixin private Confirmation confirmation;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    if (!tokensOnly) {
      var _ = api.call(Operations.getNode(name)); // a misspelt name must not look like success
      confirmation.require(
          "Disconnect node %s, with its replicas and attached volumes?".formatted(name),
          "nothing was revoked");
    }
    api.send(Operations.revokeNode(name, NodeRevocation.builder().tokensOnly(tokensOnly).build()));
    out()
        .println(
            "The %s of node %s are revoked."
                .formatted(tokensOnly ? "join tokens" : "certificates and join tokens", name));
  }
}
