package io.ashlar.sanity.bench;

import static io.ashlar.sanity.cluster.Report.line;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders the pod benchmark's results as Markdown. */
final class SpeedTables {
  private static final String SPEED = "Speed";
  private static final String COSTS = "Costs and counts";

  private record Column(String title, ToDoubleFunction<Cell> value) {}

  private SpeedTables() {}

  static String render(Results all) {
    Results results = all.only(cell -> !cell.isCost());
    Results costs = all.only(Cell::isCost);
    return table(SPEED, "%,.0f", results, figures(results, Sample::operations))
        + table("Speed ratio", "%.2f", results, ratios(results))
        + table(
            "Of the same alone, cached, unlinked or in order", "%.2f", results, fractions(results))
        + table("Median latency (µs)", "%,.0f", results, figures(results, Sample::p50Micros))
        + table("p99 latency (µs)", "%,.0f", results, figures(results, Sample::p99Micros))
        + table("CPU per I/O (µs)", "%,.1f", results, figures(results, Sample::cpuMicros))
        + table(COSTS, "%.2f", costs, figures(costs, Sample::operations));
  }

  private static List<Column> fractions(Results results) {
    return results.subjects().stream()
        .map(subject ->
            new Column(
                subject.title(),
                cell ->
                    cell.baseline()
                        .filter(results.cells()::contains)
                        .map(it -> results.speed(cell, subject) / results.speed(it, subject))
                        .orElse(Double.NaN)))
        .toList();
  }

  /** The commit rate under a delay, and a commit's time in round trips, local work included. */
  static String delayed(Results results, int delayMillis) {
    return table(
        line("Per second, %d ms each way", delayMillis),
        "%,.0f",
        results,
        figures(results, Sample::operations));
  }

  /**
   * The latency that a commit gains from the shortest delay to the longest, in round trips. The
   * difference leaves out the time of the CPU and the disk. Empty without two delays.
   */
  static String roundTrips(SortedMap<Integer, Results> byDelayMillis) {
    if (byDelayMillis.size() < 2) {
      return "";
    }
    Results near = byDelayMillis.firstEntry().getValue();
    Results far = byDelayMillis.lastEntry().getValue();
    int roundTripMillis = 2 * (byDelayMillis.lastKey() - byDelayMillis.firstKey());
    List<Column> columns =
        far.subjects().stream()
            .map(subject ->
                new Column(
                    subject.title(),
                    cell ->
                        (1000 / far.speed(cell, subject) - 1000 / near.speed(cell, subject))
                            / roundTripMillis))
            .toList();
    return table("Network round trips", "%.2f", far, columns);
  }

  private static List<Column> figures(Results results, ToDoubleFunction<Sample> figure) {
    return results.subjects().stream()
        .map(subject -> new Column(subject.title(), cell -> results.median(cell, subject, figure)))
        .toList();
  }

  /** Ashlar against the raw file, and against each other subject with as many replicas. */
  private static List<Column> ratios(Results results) {
    List<Column> columns = new ArrayList<>();
    for (Subject other : results.subjects()) {
      for (Subject ours : results.subjects()) {
        boolean comparable = other == Subject.RAW || other.replicas == ours.replicas;
        if (ours.product == Subject.Product.ASHLAR && ours != other && comparable) {
          columns.add(
              new Column(
                  ours.title() + " / " + other.title(),
                  cell -> results.speed(cell, ours) / results.speed(cell, other)));
        }
      }
    }
    return columns;
  }

  private static String table(String title, String format, Results results, List<Column> columns) {
    StringBuilder rows = new StringBuilder();
    for (Cell cell : results.cells()) {
      List<Double> values =
          columns.stream().map(column -> column.value.applyAsDouble(cell)).toList();
      if (values.stream().anyMatch(Double::isFinite)) {
        String label =
            title.equals(SPEED) || title.equals(COSTS) ? cell.titleWithUnit() : cell.title;
        rows.append(
            row(label, values.stream().map(value -> value.isNaN() ? "" : line(format, value))));
      }
    }
    return rows.isEmpty()
        ? ""
        : row(title, columns.stream().map(Column::title))
            + "|---|"
            + "--:|".repeat(columns.size())
            + "\n"
            + rows
            + "\n";
  }

  private static String row(String label, Stream<String> values) {
    return values.collect(Collectors.joining(" | ", "| " + label + " | ", " |\n"));
  }
}
