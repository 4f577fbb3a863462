package io.ashlar.cli.view;

import java.util.ArrayList;
import java.util.List;

/** Renders one kind of object as text. */
public interface View<T> {
  List<String> columns();

  /** One cell for each column. */
  List<String> row(T object);

  /** A single object in full. */
  default String details(T object) {
    return table(List.of(object));
  }

  default String table(List<T> objects) {
    List<List<String>> rows = new ArrayList<>(List.of(columns()));
    objects.forEach(object -> rows.add(row(object)));
    return Tables.aligned(rows);
  }
}
