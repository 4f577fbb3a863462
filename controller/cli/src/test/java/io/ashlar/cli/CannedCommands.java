package io.ashlar.cli;

import io.ashlar.cli.command.syntax.Invocation;
import io.ashlar.cli.support.CannedServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs a whole command against a {@link CannedServer}. */
final class CannedCommands {
  record Result(
      int exitCode, String output, String error, List<String> requests, List<String> bodies) {}

  private CannedCommands() {}

  /**
   * The output is JSON unless the command says otherwise. In the responses, single quotes stand for
   * double quotes.
   */
  static Result run(Path folder, String command, String... responses) throws IOException {
    Path socket = folder.resolve("s");
    Files.deleteIfExists(socket);
    StringWriter output = new StringWriter();
    StringWriter error = new StringWriter();
    try (CannedServer server =
        new CannedServer(
            socket, Stream.of(responses).map(it -> it.replace('\'', '"')).toArray(String[]::new))) {
      int exitCode =
          Main.commandLine(Invocation.mayName(List.of(command.split(" "))))
              .setOut(new PrintWriter(output))
              .setErr(new PrintWriter(error))
              .execute(
                  (command
                          + (command.contains(" -o ") ? "" : " -o json")
                          + " --server=unix://"
                          + socket)
                      .split(" "));
      return new Result(
          exitCode, output.toString(), error.toString(), server.requests(), server.bodies());
    }
  }
}
