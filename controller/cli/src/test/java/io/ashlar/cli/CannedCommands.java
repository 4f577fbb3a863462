package io.ashlar.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs a whole command against a {@link CannedServer}. */
final class CannedCommands {
  record Result(int exitCode, String error, List<String> requests, List<String> bodies) {}

  private CannedCommands() {}

  /** In the answers, single quotes stand for double quotes. */
  static Result run(Path folder, String command, String... answers) throws IOException {
    Path socket = folder.resolve("s");
    Files.deleteIfExists(socket);
    StringWriter error = new StringWriter();
    try (CannedServer server =
        new CannedServer(
            socket, Stream.of(answers).map(it -> it.replace('\'', '"')).toArray(String[]::new))) {
      int exitCode =
          Main.commandLine()
              .setOut(new PrintWriter(new StringWriter()))
              .setErr(new PrintWriter(error))
              .execute((command + " -o json --server=unix://" + socket).split(" "));
      return new Result(exitCode, error.toString(), server.requests(), server.bodies());
    }
  }
}
