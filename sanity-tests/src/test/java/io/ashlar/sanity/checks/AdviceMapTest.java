package io.ashlar.sanity.checks;

import static io.ashlar.sanity.fixture.Checkout.TOP;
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
      TOP.resolve("controller/daemon/src/main/java/io/ashlar/controller/status");
  private static final Pattern COMMAND =
      Pattern.compile("[\"'`]ashlar ([a-z][-a-z]*(?: [a-z][-a-z]*)?)");
  private static final Pattern KUBECTL = Pattern.compile("kubectl(?: -n %s)? ([a-z]+ [a-z]+)");
  private static final Pattern ACTION = Pattern.compile("(?m)^    ([A-Z_]+)[,;]$");
  private static final Pattern ONLY_READS =
      Pattern.compile(
          "status|events|support-bundle|volume|backup target|preflight"
              + "|\\w+ (get|list|history|diagnose|export|drills|restores|expiring)"
              + "|kubectl (get|describe) \\w+");

  /** The check that requires its administrator to have run the commands of these rows. */
  private static final String SIMULATION = "cluster-simulation";

  /** By the command, as Class#method or {@link #SIMULATION}. */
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
  void everyPrintedCommandHasARow() throws IOException {
    Set<String> printed = new TreeSet<>();
    for (Path file : filesIn(FINDINGS)) {
      String joined =
          Files.readString(file)
              .replaceAll("\"\\s*\\+\\s*\"", "")
              .replace("kubectl ashlar ", "'ashlar ");
      COMMAND.matcher(joined).results().forEach(it -> printed.add(it.group(1)));
      KUBECTL.matcher(joined).results().forEach(it -> printed.add("kubectl " + it.group(1)));
    }
    printed.removeIf(ONLY_READS.asMatchPredicate());
    ACTION
        .matcher(Files.readString(FINDINGS.resolve("Action.java")))
        .results()
        .map(it -> it.group(1).toLowerCase(Locale.ROOT).replaceFirst("_", " ").replace('_', '-'))
        .forEach(printed::add);
    assertThat(table().keySet()).as("the rows of " + TABLE).hasSameElementsAs(printed);
  }

  @Test
  void everyRowNamesATest() throws IOException {
    List<Path> sources = new ArrayList<>(filesIn(TOP.resolve("sanity-tests/src/test/java")));
    sources.addAll(filesIn(TOP.resolve("controller/daemon/src/test/java")));
    for (String test : table().values()) {
      if (test.equals(SIMULATION)) {
        continue;
      }
      String[] parts = test.split("#", 2);
      assertThat(sources)
          .as(test)
          .filteredOn(it -> it.endsWith(parts[0] + ".java"))
          .anySatisfy(it -> assertThat(it).content().contains("void " + parts[1] + "("));
    }
  }
}
