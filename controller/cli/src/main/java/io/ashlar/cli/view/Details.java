package io.ashlar.cli.view;

import java.util.ArrayList;
import java.util.List;

/** The labelled lines that show a single object. */
final class Details {
  private final List<List<String>> lines = new ArrayList<>();

  Details add(String label, Object value) {
    lines.add(List.of(label.isEmpty() ? "" : label + ":", value.toString()));
    return this;
  }

  String text() {
    return Tables.aligned(lines);
  }
}
