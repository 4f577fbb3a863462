package io.ashlar.sanity.demo;

import static io.ashlar.sanity.cluster.Report.line;
import static io.ashlar.sanity.cluster.Report.say;

import java.util.LinkedHashMap;
import java.util.Map;

/** Prints each stage of the demo as it happens, and a table of them at the end. */
final class Narrator {
  private final Map<String, String> outcomes = new LinkedHashMap<>();
  private String stage = "";

  /** Says what is about to happen. */
  void begin(String title, String plan) {
    stage = title;
    say(line("%n%d. %s", outcomes.size() + 1, title));
    note(plan);
  }

  void note(String format, Object... arguments) {
    line(format, arguments).lines().forEach(it -> say("   " + it));
  }

  /** Once for each stage. */
  void applicationSaw(String format, Object... arguments) {
    outcomes.put(stage, line(format, arguments));
    note("The application saw %s.", outcomes.get(stage));
  }

  void summarize() {
    int width = outcomes.keySet().stream().mapToInt(String::length).max().orElse(1);
    String row = "%-" + width + "s  %s";
    say(line("%n" + row, "STAGE", "THE APPLICATION SAW"));
    outcomes.forEach((title, outcome) -> say(line(row, title, outcome)));
    say("");
  }
}
