package io.ashlar.sanity.kubernetes;

import static io.ashlar.sanity.cluster.Report.say;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.sanity.cluster.Commands;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** An admin's shell with the released kubectl plugin. It answers "yes" when a command asks. */
final class UserTerminal {
  private static final String QUESTION = "(yes/no) ";

  /** A progress line is drawn with line wrapping off, and erased. */
  private static final Pattern PROGRESS = Pattern.compile("\\e\\[\\?7l.*?\\e\\[\\?7h|\\e\\[K");

  private final Path home;

  /** Unpacks the tarball of {@code ASHLAR_PACKAGES} into {@code home}. */
  UserTerminal(Path top, Path home) throws IOException, InterruptedException {
    this.home = Files.createDirectories(home);
    String unpack =
        ". $0/deploy/package/names; tar -xzf $ASHLAR_PACKAGES/$tarball_file -C $1"
            + " --strip-components=1";
    Commands.run(120, List.of("bash", "-ec", unpack, top.toString(), home.toString()));
  }

  Path file(String name) {
    return home.resolve(name);
  }

  /**
   * @throws IOException if the command fails, with its output
   */
  String run(String command) throws IOException, InterruptedException {
    String line = command.startsWith("ashlar ") ? "kubectl " + command : command;
    ProcessBuilder builder =
        new ProcessBuilder("timeout", "600", "script", "-qec", line, "/dev/null")
            .directory(home.toFile())
            .redirectErrorStream(true);
    String path =
        "%s/bin:%s/bin:%s"
            .formatted(System.getenv("ASHLAR_KUBERNETES_DIR"), home, System.getenv("PATH"));
    builder.environment().put("PATH", path);
    builder.environment().put("SHELL", "/bin/bash");
    builder.environment().put("NO_COLOR", "1");
    Process process = builder.start();
    String output = PROGRESS.matcher(converse(process)).replaceAll("").replace("\r", "").strip();
    int status = process.waitFor();
    say("$ " + line + "\n" + output);
    if (status != 0) {
      throw new IOException(line + " failed with " + status + ": " + output);
    }
    return output;
  }

  private static String converse(Process process) throws IOException {
    StringBuilder output = new StringBuilder();
    try (Reader screen = new InputStreamReader(process.getInputStream(), UTF_8)) {
      for (int character = screen.read(); character >= 0; character = screen.read()) {
        output.append((char) character);
        if (output.indexOf(QUESTION, output.length() - QUESTION.length()) >= 0) {
          process.getOutputStream().write("yes\n".getBytes(UTF_8));
          process.getOutputStream().flush();
        }
      }
    }
    return output.toString();
  }
}
