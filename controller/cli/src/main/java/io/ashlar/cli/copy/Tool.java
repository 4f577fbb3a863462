package io.ashlar.cli.copy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Runs a program of the image. */
final class Tool {
  private static final int LINES_SHOWN = 5;

  private Tool() {}

  static void run(List<String> command, Set<Integer> tolerated, Consumer<String> output)
      throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).start();
    try {
      List<String> errors = new ArrayList<>();
      Thread reader =
          Thread.ofPlatform()
              .daemon()
              .start(() -> process.errorReader().lines().forEach(line -> keepFirst(errors, line)));
      process.inputReader().lines().filter(line -> !line.isBlank()).forEach(output);
      int status = process.waitFor();
      reader.join();
      if (status != 0 && !tolerated.contains(status)) {
        throw new IOException(
            "%s exited with status %d: %s"
                .formatted(command.getFirst(), status, String.join("; ", errors)));
      }
    } finally {
      process.destroy();
    }
  }

  static void keepFirst(List<String> lines, String line) {
    if (lines.size() < LINES_SHOWN) {
      lines.add(line);
    }
  }
}
