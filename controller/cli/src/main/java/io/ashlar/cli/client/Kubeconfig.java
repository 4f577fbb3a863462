package io.ashlar.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Asks kubectl, which knows how the user's kubeconfig files merge. */
public final class Kubeconfig {
  private Kubeconfig() {}

  /** The namespace of the current context. */
  public static String namespace(List<String> kubectlFlags) throws Failure, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of("kubectl", "config", "view", "--minify", "--output=jsonpath={..namespace}"));
    command.addAll(kubectlFlags);
    try {
      Process kubectl =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      String namespace = new String(kubectl.getInputStream().readAllBytes(), UTF_8).strip();
      if (kubectl.waitFor() != 0) {
        throw new IOException("exit code " + kubectl.exitValue());
      }
      return namespace.isEmpty() ? "default" : namespace;
    } catch (IOException failed) {
      throw new Failure(
          ExitCodes.FAILED,
          "cannot read the kubeconfig's namespace: " + failed.getMessage(),
          "Name one with -n.");
    }
  }
}
