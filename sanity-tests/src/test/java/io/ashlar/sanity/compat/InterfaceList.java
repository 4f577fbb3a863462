package io.ashlar.sanity.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The released interfaces of one kind, one fact per line. Facts may be added but not removed. The
 * exception is "SUBJECT requires X", which binds callers: it may be removed, but not added to a
 * released subject.
 */
enum InterfaceList {
  COMMANDS("commands.txt"),
  CHART_VALUES("chart-values.txt"),
  CONTROL_PROTOCOL("control-protocol.txt"),
  JAVA_API("java-api.txt.gz"),
  JSON_API("json-api.txt"),
  METRICS("metrics.txt"),
  PARAMETERS("parameters.txt");

  static final String REQUIRES = " requires ";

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
    assertThat(breakingChanges(released, current))
        .as(
            "Incompatible with %s. Keep the released form beside the new one.",
            release.fixture(file))
        .isEmpty();
  }

  Set<String> read(Release release) throws IOException {
    try (InputStream raw = Files.newInputStream(release.fixture(file));
        InputStream in = file.endsWith(".gz") ? new GZIPInputStream(raw) : raw) {
      return new String(in.readAllBytes(), UTF_8).lines().collect(Collectors.toSet());
    }
  }

  void write(Release release, Set<String> facts) throws IOException {
    try (OutputStream raw = Files.newOutputStream(release.fixture(file));
        OutputStream out = file.endsWith(".gz") ? new GZIPOutputStream(raw) : raw) {
      out.write((String.join("\n", new TreeSet<>(facts)) + "\n").getBytes(UTF_8));
    }
  }
}
