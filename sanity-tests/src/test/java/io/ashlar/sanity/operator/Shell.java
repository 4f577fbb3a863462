package io.ashlar.sanity.operator;

import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.fixture.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs shell commands behind a prefix that selects the machine and the environment. */
record Shell(List<String> prefix) {
  private static final long TIMEOUT_SECONDS = 180;

  /** On a node, with the programs in this directory, and the sockets of the API and of CSI. */
  static Shell on(TestCluster cluster, String node, Path programs) {
    return new Shell(
        cluster.execCommand(
            node,
            List.of(
                "env",
                "--chdir=" + cluster.folder(node),
                "PATH=" + programs + ":" + System.getenv("PATH"),
                "ASHLAR_API=unix://" + cluster.apiSocket(),
                "CSI_ENDPOINT=unix://" + cluster.socket(node))));
  }

  /** Returns both output streams. */
  String run(String script) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of("bash", "-eo", "pipefail", "-c", script));
    String output = Commands.run(TIMEOUT_SECONDS, command);
    System.out.println("$ " + script + "\n" + output);
    return output;
  }

  String fails(int exitCode, String command) throws IOException, InterruptedException {
    return run("code=0; %s || code=$?; [ $code = %d ]".formatted(command, exitCode));
  }
}
