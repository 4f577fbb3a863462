package io.ashlar.cli.preflight;

import io.ashlar.cli.view.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Preflight results as text: a table, then each distinct remedy. */
public final class CheckReport {
  private CheckReport() {}

  public static String text(List<Check> checks) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("SUBJECT", "CHECK", "RESULT", "DETAIL"));
    checks.forEach(
        it -> rows.add(List.of(it.subject(), it.name(), it.result().name(), it.detail())));
    return Tables.aligned(rows)
        + checks.stream()
            .filter(it -> !it.remedy().isEmpty())
            .map(it -> "\n" + it.name() + ": " + it.remedy() + "\n")
            .distinct()
            .collect(Collectors.joining());
  }
}
