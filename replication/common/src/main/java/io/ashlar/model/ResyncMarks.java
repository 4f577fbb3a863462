package io.ashlar.model;

import static io.ashlar.model.Invariants.require;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The durable progress of a resync. Each mark raises the base version of all extents below it.
 *
 * @param marks by ascending end, and so by descending version
 */
public record ResyncMarks(List<Mark> marks) {
  public static final ResyncMarks NONE = new ResyncMarks(List.of());

  /** An attempt that ends behind its predecessor's position adds one. They share a page. */
  public static final int MARKS_MAX = 4;

  /** Below extent {@code end}, the target durably has every write up to {@code version}. */
  public record Mark(long end, long version) {}

  public ResyncMarks {
    require(marks.size() <= MARKS_MAX, "%s resync marks", marks.size());
    marks = List.copyOf(marks);
  }

  /** The newest mark that covers the extent. */
  public Optional<Mark> covering(long extent) {
    return marks.stream().filter(mark -> extent < mark.end).findFirst();
  }

  /** Adds a newer mark. Dropping another one is safe, since the next still covers its extents. */
  public ResyncMarks with(Mark newest) {
    List<Mark> next = new ArrayList<>(List.of(newest));
    marks.stream().filter(mark -> mark.end > newest.end).forEach(next::add);
    if (next.size() > MARKS_MAX) {
      next.remove(1);
    }
    return new ResyncMarks(next);
  }

  public ResyncMarks atMost(long version) {
    return new ResyncMarks(
        marks.stream().map(mark -> new Mark(mark.end, Math.min(mark.version, version))).toList());
  }
}
