package io.ashlar.sanity.observability;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Generates the tables of docs/reference/metrics.md from what the daemons export. */
final class MetricsReference {
  private static final Pattern FAMILY =
      Pattern.compile("# HELP (ashlar_\\w+) (.*?)\\.?\n# TYPE \\1 (\\w+)\n([^#]*)");
  private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

  private MetricsReference() {}

  /** Replaces the first table after a heading of the page. */
  static String withTable(String page, String heading, String scrape) {
    int start = page.indexOf("| Metric |", page.indexOf("## " + heading));
    String rest = page.substring(start).replaceFirst("(\\|.*\n)+", "");
    String rows =
        FAMILY
            .matcher(scrape)
            .results()
            .filter(family -> !family.group(1).endsWith("_seconds_max"))
            .map(MetricsReference::row)
            .sorted()
            .collect(Collectors.joining());
    return page.substring(0, start)
        + "| Metric | Type | Labels | Meaning |\n|---|---|---|---|\n"
        + rows
        + rest;
  }

  private static String row(MatchResult family) {
    String labels =
        LABEL
            .matcher(family.group(4))
            .results()
            .map(label -> "`" + label.group(1) + "`")
            .filter(label -> !label.equals("`le`"))
            .distinct()
            .sorted()
            .collect(Collectors.joining(", "));
    return "| `%s` | %s | %s | %s |\n"
        .formatted(family.group(1), family.group(3), labels, family.group(2));
  }
}
