package io.ashlar.sanity.bench;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/** The samples of the pod benchmark, by cell and subject. */
final class Results {
  private final Map<Cell, Map<Subject, List<Sample>>> samples = new EnumMap<>(Cell.class);

  void add(Cell cell, Subject subject, Sample sample) {
    samples
        .computeIfAbsent(cell, _ -> new EnumMap<>(Subject.class))
        .computeIfAbsent(subject, _ -> new ArrayList<>())
        .add(sample);
  }

  Results only(Predicate<Cell> wanted) {
    Results some = new Results();
    cells().stream().filter(wanted).forEach(cell -> some.samples.put(cell, samples.get(cell)));
    return some;
  }

  List<Cell> cells() {
    return List.copyOf(samples.keySet());
  }

  List<Subject> subjects() {
    return cells().stream().flatMap(cell -> subjects(cell).stream()).distinct().sorted().toList();
  }

  List<Subject> subjects(Cell cell) {
    return List.copyOf(samples.get(cell).keySet());
  }

  /** The median of a figure, or NaN if it was not measured. */
  double median(Cell cell, Subject subject, ToDoubleFunction<Sample> figure) {
    List<Sample> rounds = samples.get(cell).get(subject);
    return rounds == null ? Double.NaN : figure.applyAsDouble(Sample.median(rounds));
  }

  double speed(Cell cell, Subject subject) {
    return median(cell, subject, Sample::operations);
  }
}
