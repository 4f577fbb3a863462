package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code ashlar node token}: the files of a new node. */
@Command(
    name = "token",
    mixinStandardHelpOptions = true,
    description = {
      "Makes what a node's daemon needs to talk TLS with the others, new or not.",
      "DIR gets two files; bring them to the node, for --tls-ca DIR/ca.crt and --tls-token"
          + " DIR/token. Whoever has the token can be that node."
    })
final class NodeToken extends NodeCommands.NodeVerb {
  private static final FileAttribute<?> PRIVATE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  @Parameters(paramLabel = "DIR", description = "Folder for the files; made if need be.")
  private Path folder;

  @Override
  void run(Api api) throws Failure, InterruptedException {
    JsonNode made = api.ask("POST", path() + "/token", null);
    Path token = folder.resolve("token");
    try {
      Files.createDirectories(folder);
      Files.writeString(folder.resolve("ca.crt"), made.path("authority").asText());
      Files.deleteIfExists(token);
      Files.createFile(token, PRIVATE);
      Files.writeString(token, made.path("token").asText());
    } catch (IOException failed) {
      throw new Failure(
          1, "the files were not written: " + failed, "Name a folder that you may write to.");
    }
    notes().println(token + " and " + folder.resolve("ca.crt") + " are for this node's daemon");
  }
}
