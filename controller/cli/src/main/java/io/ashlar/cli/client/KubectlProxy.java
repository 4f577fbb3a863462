package io.ashlar.cli.client;

import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A {@code kubectl proxy} child on a private Unix socket. Leaving credentials to kubectl supports
 * every kubeconfig that kubectl does.
 */
record KubectlProxy(Process process, Path socket) implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

  static KubectlProxy start(List<String> flags) throws Failure {
    try {
      Path socket = Files.createTempDirectory("ashlar").resolve("api");
      // It ignores Ctrl-C, so that the session can still be ended through it.
      List<String> command =
          new ArrayList<>(
              List.of(
                  "sh",
                  "-c",
                  "trap '' INT; exec kubectl \"$@\"",
                  "sh",
                  "proxy",
                  "--append-server-path",
                  "--unix-socket=" + socket));
      command.addAll(flags);
      Process process =
          new ProcessBuilder(command)
              .inheritIO()
              .redirectOutput(ProcessBuilder.Redirect.PIPE)
              .start();
      return new KubectlProxy(process, socket);
    } catch (IOException failed) {
      throw failure(failed.getMessage());
    }
  }

  /** kubectl prints a line once it listens. */
  void awaitListening() throws Failure, InterruptedException {
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    try {
      while (process.getInputStream().available() == 0) {
        if (process.waitFor(20, TimeUnit.MILLISECONDS)) {
          throw failure("exit code " + process.exitValue());
        }
        if (System.nanoTime() - deadline > 0) {
          throw failure("timed out");
        }
      }
    } catch (IOException failed) {
      throw failure(failed.getMessage());
    }
  }

  private static Failure failure(String reason) {
    return new Failure(
        ExitCodes.NO_CONTROLLER,
        "cannot start 'kubectl proxy': " + reason,
        "Check that kubectl is installed and that 'kubectl version' works.");
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroy); // kubectl may be a wrapper script
    process.destroy();
    var _ = socket.toFile().delete();
    var _ = socket.getParent().toFile().delete();
  }
}
