package io.ashlar.cli.command.node;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.NodeToken;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar node token}: the files of a new node. */
@Command(
    name = "token",
    mixinStandardHelpOptions = true,
    description = {
      "Writes a node's join token and the CA certificate.",
      "Copy DIR to the node, and start its daemon with --tls-ca DIR/ca.crt --tls-token DIR/token."
          + " Keep the token secret."
    })
final class NodeTokenCommand extends NodeCommands.NodeVerb {
  private static final FileAttribute<?> PRIVATE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  @Parameters(paramLabel = "DIR", description = "The output directory; created if missing.")
  private Path folder;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      defaultValue = "24h",
      description =
          "How long a node can join with the token, or 'never' for no expiry. Default: 24h.")
  private String ttl;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    NodeToken issued = api.call(Operations.makeNodeToken(name).ttl(ttl));
    Path token = folder.resolve("token");
    try {
      Files.createDirectories(folder);
      Files.writeString(folder.resolve("ca.crt"), issued.authority());
      Files.deleteIfExists(token);
      Files.createFile(token, PRIVATE);
      Files.writeString(token, issued.token());
    } catch (IOException failed) {
      throw new Failure(
          ExitCodes.FAILED,
          "the files were not written: " + failed,
          "Choose a writable directory.");
    }
    notes().println(token + " and " + folder.resolve("ca.crt") + " are for this node's daemon");
  }
}
