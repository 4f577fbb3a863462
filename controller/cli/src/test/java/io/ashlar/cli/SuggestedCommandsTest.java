package io.ashlar.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The commands that the product's messages suggest exist, with their options. */
final class SuggestedCommandsTest {
  private static final Path TOP = Path.of("../..");
  private static final Pattern SUGGESTION =
      Pattern.compile("(?:[\"'`]|: |kubectl )ashlar ([a-z][^\"'`\\\\\n;|,)]*)");

  /** The launcher runs these without the CLI. */
  private static final Pattern DAEMON =
      Pattern.compile(
          "(controller|device-holder|nfs-gateway|iscsi-target|node -|node"
              + " daemon|backup-export|local-volume|disk inspect).*");

  /** Format headers such as "ashlar disks 1", and sentences about the program. */
  private static final Pattern NO_COMMAND = Pattern.compile("[a-z ]+ 1|(finds|is) .*");

  private final CommandLine root = Main.commandLine();

  @Test
  void everySuggestionNamesACommandAndItsOptions() throws IOException {
    Set<String> suggestions = new TreeSet<>();
    for (String sources :
        List.of(
            "controller/daemon/src/main",
            "controller/cli/src/main",
            "controller/ui/src",
            "node/src/main",
            "replication/common/src/main",
            "replication/backup/src/main",
            "replication/engine/src/main",
            "deploy/helm")) {
      try (Stream<Path> files = Files.walk(TOP.resolve(sources))) {
        for (Path file :
            files.filter(it -> it.toString().matches(".*\\.(java|tsx?|yaml|txt)")).toList()) {
          String joined = Files.readString(file).replaceAll("\"\\s*\\+\\s*\"", "");
          SUGGESTION.matcher(joined).results().forEach(it -> suggestions.add(it.group(1).strip()));
        }
      }
    }
    assertThat(suggestions)
        .hasSizeGreaterThan(50)
        .filteredOn(
            it -> !DAEMON.matcher(it).matches() && !NO_COMMAND.matcher(it).matches() && !parses(it))
        .isEmpty();
  }

  @Test
  void anUnknownVerbOrOptionIsFound() {
    assertThat(List.of("schedule create", "volume list --everything")).noneMatch(this::parses);
  }

  /** Values are placeholders in the source, and a message may leave them to the user. */
  private boolean parses(String suggestion) {
    CommandLine command = root;
    for (String word : suggestion.split(" +", -1)) {
      if (word.matches("--?[a-z].*")) {
        if (command.getCommandSpec().findOption(word.replaceFirst("[^-a-z].*", "")) == null) {
          return false;
        }
      } else if (!command.getSubcommands().isEmpty() && word.matches("[-a-z]+")) {
        command = command.getSubcommands().get(word);
        if (command == null) {
          return false;
        }
      }
    }
    return true;
  }

  @Test
  void noHelpPrintsAWarning() {
    PrintStream original = System.err;
    ByteArrayOutputStream warnings = new ByteArrayOutputStream();
    System.setErr(new PrintStream(warnings, true, UTF_8));
    try {
      renderHelp(root);
    } finally {
      System.setErr(original);
    }
    assertThat(warnings.toString(UTF_8)).isEmpty();
  }

  private static void renderHelp(CommandLine command) {
    assertThat(command.getUsageMessage()).doesNotContain("%%", "%n");
    command.getSubcommands().values().forEach(SuggestedCommandsTest::renderHelp);
  }
}
