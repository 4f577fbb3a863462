package io.ashlar.sanity.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The released interfaces of one kind, one fact per line. Facts may be added but not removed. The
 * exception is "SUBJECT requires X", which binds callers: it may be removed, but not added to a
 * released subject.
 */
enum InterfaceList {
  COMMANDS("commands.txt"),
  CHART_VALUES("chart-values.txt"),
  CONTROL_PROTOCOL("control-protocol.txt"),
  JSON_API("json-api.txt"),
  METRICS("metrics.txt"),
  PARAMETERS("parameters.txt");

  static final String REQUIRES = " requires ";

  /** The beginnings of the facts that were removed on purpose since the release. */
  private static final String REMOVED = "removed.txt";

  private final String file;

  InterfaceList(String file) {
    this.file = file;
  }

  /** The changes that would break a user of the release. */
  static List<String> breakingChanges(Set<String> released, Set<String> current) {
    Stream<String> removed =
        released.stream()
            .filter(fact -> !fact.contains(REQUIRES) && !current.contains(fact))
            .map(fact -> "removed: " + fact);
    Stream<String> required =
        current.stream()
            .filter(fact -> fact.contains(REQUIRES) && !released.contains(fact))
            .filter(fact -> released.contains(fact.substring(0, fact.indexOf(REQUIRES))))
            .map(fact -> "new requirement: " + fact);
    return Stream.concat(removed, required).sorted().toList();
  }

  void assertKept(Release release, Set<String> current) throws IOException {
    Set<String> released = read(release);
    assertThat(released).as(file).isNotEmpty();
    for (String line : Files.readAllLines(release.fixture(REMOVED))) {
      released.removeIf(fact -> !line.startsWith("#") && (fact + " ").startsWith(line + " "));
    }
    assertThat(breakingChanges(released, current))
        .as(
            "Incompatible with %s. If users gain from that, add the upgrade step to CHANGELOG.md,"
                + " and the fact to removed.txt.",
            release.fixture(file))
        .isEmpty();
  }

  Set<String> read(Release release) throws IOException {
    return new TreeSet<>(Files.readAllLines(release.fixture(file)));
  }

  void write(Release release, Set<String> facts) throws IOException {
    Files.write(release.fixture(file), new TreeSet<>(facts));
  }
}
