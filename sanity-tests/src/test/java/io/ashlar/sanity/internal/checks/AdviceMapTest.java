package io.ashlar.sanity.internal.checks;

import static io.ashlar.sanity.internal.fixture.Checkout.TOP;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A command that a finding prints, and that changes something, has a test that runs it. */
final class AdviceMapTest {
  private static final String TABLE = "sanity-tests/advice.txt";
  private static final Path FINDINGS =
      TOP.resolve("controller/src/main/java/io/ashlar/controller/internal/status");
  private static final Pattern COMMAND =
      Pattern.compile("[\"'`]ashlar ([a-z][-a-z]*(?: [a-z][-a-z]*)?)");
  private static final Pattern ACTION = Pattern.compile("(?m)^    ([A-Z_]+)[,;]$");
  private static final Pattern ONLY_READS =
      Pattern.compile(
          "status|events|support-bundle|volume|backup target"
              + "|\\w+ (get|list|history|diagnose|export|drills|restores|expiring)");

  /** By the command, as Class#method. */
  private static Map<String, String> table() throws IOException {
    Map<String, String> tests = new TreeMap<>();
    for (String line : Files.readAllLines(TOP.resolve(TABLE))) {
      if (!line.startsWith("#")) {
        int last = line.lastIndexOf(' ');
        tests.put(line.substring(0, last).strip(), line.substring(last + 1));
      }
    }
    return tests;
  }

  private static List<Path> filesIn(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  @Test
  void everyPrintedCommandHasARowOrIsAnAction() throws IOException {
    Set<String> printed = new TreeSet<>();
    for (Path file : filesIn(FINDINGS)) {
      String joined = Files.readString(file).replaceAll("\"\\s*\\+\\s*\"", "");
      COMMAND.matcher(joined).results().forEach(it -> printed.add(it.group(1)));
    }
    printed.removeIf(ONLY_READS.asMatchPredicate());
    assertThat(printed).as("the rows of " + TABLE).containsAll(table().keySet());

    printed.removeAll(table().keySet());
    ACTION
        .matcher(Files.readString(FINDINGS.resolve("Action.java")))
        .results()
        .map(it -> it.group(1).toLowerCase(Locale.ROOT).replaceFirst("_", " ").replace('_', '-'))
        .forEach(printed::remove);
    assertThat(printed).as("commands that need a row in " + TABLE).isEmpty();
  }

  @Test
  void everyRowNamesATest() throws IOException {
    List<Path> sources = new ArrayList<>(filesIn(TOP.resolve("sanity-tests/src/test/java")));
    sources.addAll(filesIn(TOP.resolve("controller/src/test/java")));
    for (String test : table().values()) {
      String[] parts = test.split("#", 2);
      assertThat(sources)
          .as(test)
          .filteredOn(it -> it.endsWith(parts[0] + ".java"))
          .anySatisfy(it -> assertThat(it).content().contains("void " + parts[1] + "("));
    }
  }
}
