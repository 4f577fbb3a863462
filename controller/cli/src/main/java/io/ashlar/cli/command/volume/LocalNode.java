package io.ashlar.cli.command.volume;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** This machine's node daemon. The CLI has no gRPC client, so it runs the node module's tool. */
final class LocalNode {
  @Option(
      names = "--csi-endpoint",
      paramLabel = "URL",
      defaultValue = "${env:CSI_ENDPOINT:-unix:///run/ashlar/node.sock}",
      description = "The node daemon's CSI socket. Default: ${DEFAULT-VALUE}.")
  private String endpoint;

  /** Returns the tool's output. */
  String run(Duration timeout, String... arguments) throws Failure, InterruptedException {
    String launcher = System.getenv("ASHLAR_LAUNCHER");
    require(
        launcher != null, "run this with 'ashlar' on a node; on Kubernetes, pods mount volumes");
    List<String> command =
        new ArrayList<>(List.of(launcher, "local-volume", endpoint, timeout.toString()));
    command.addAll(List.of(arguments));
    try {
      Process tool =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      String output =
          new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      if (tool.waitFor() != 0) {
        throw new Failure(tool.exitValue(), output);
      }
      return output.lines().reduce("", (_, last) -> last); // the JVM prints its warnings first
    } catch (IOException failed) {
      throw new Failure(ExitCodes.FAILED, failed.getMessage(), "Check the installation.");
    }
  }

  /** The directory of the socket, which the daemon sees too. */
  Path directory() {
    return Path.of(endpoint.replaceFirst("^unix:(//)?", "")).toAbsolutePath().getParent();
  }
}
