package io.ashlar.planted;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A parsed {@code .bug} file; docs/internals/simulation.md describes the format. */
record PlantedBug(Detector detector, List<Edit> edits) {
  private static final String EXTENSION = ".bug";
  private static final Pattern HEADER = Pattern.compile("(?m)^Test: (.+)\\n(?:Seed: (\\d+)\\n)?");
  private static final Pattern EDIT = Pattern.compile("(\\S+)\\n((?:-.*\\n)+)((?:\\+.*\\n)*)\\s*");

  /** The bugs under a directory, by name. */
  static Map<String, Path> files(Path directory) throws IOException {
    Map<String, Path> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      all.filter(file -> file.toString().endsWith(EXTENSION))
          .forEach(file ->
              files.put(directory.relativize(file).toString().replace(EXTENSION, ""), file));
    }
    return files;
  }

  static PlantedBug parse(String text) {
    List<String> sections = List.of((text + "\n").split("(?m)^Class: ", -1));
    Matcher header = HEADER.matcher(sections.getFirst());
    if (!header.find() || sections.size() < 2) {
      throw new IllegalArgumentException("Expected a 'Test:' line and at least one 'Class:' line");
    }
    Detector detector =
        header.group(2) == null
            ? new DirectedDetector(header.group(1))
            : new SeededDetector(
                SeededDetector.Workload.named(header.group(1)), Long.parseLong(header.group(2)));
    return new PlantedBug(detector, sections.stream().skip(1).map(PlantedBug::parseEdit).toList());
  }

  private static Edit parseEdit(String section) {
    Matcher edit = EDIT.matcher(section);
    if (!edit.matches()) {
      throw new IllegalArgumentException(
          "Expected '-' lines, then '+' lines, in Class: " + section);
    }
    return new Edit(
        edit.group(1),
        edit.group(2).replaceAll("(?m)^-", ""),
        edit.group(3).replaceAll("(?m)^\\+", ""));
  }

  /** The text of a bug file with its detector replaced. */
  static String withDetector(String text, Detector detector) {
    return HEADER.matcher(text).replaceFirst(Matcher.quoteReplacement(detector.header()));
  }

  /** The new content of each source file that the bug changes. */
  Map<Path, String> applyTo(SourceTree sources) throws IOException {
    Map<Path, String> changed = new TreeMap<>();
    for (Edit edit : edits) {
      Path file = sources.file(edit.className());
      changed.put(file, edit.applyTo(changed.getOrDefault(file, Files.readString(file))));
    }
    return changed;
  }
}
