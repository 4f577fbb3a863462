package io.ashlar.sanity.operator;

import io.ashlar.sanity.cluster.Commands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Runs shell commands behind a prefix that selects the machine and the environment. */
record Shell(List<String> prefix) {
  private static final long TIMEOUT_SECONDS = 180;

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
