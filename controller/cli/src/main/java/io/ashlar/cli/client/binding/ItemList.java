package io.ashlar.cli.client.binding;

import java.util.List;
import java.util.function.Predicate;

/** A response that lists objects. */
public interface ItemList<T extends ApiObject> extends ApiObject {
  List<T> items();

  static <T extends ApiObject> ItemList<T> of(List<T> items) {
    return new Selection<>(Fields.object(), items);
  }

  /** Keeps the response's other fields. */
  default ItemList<T> filter(Predicate<T> wanted) {
    return new Selection<>(json(), items().stream().filter(wanted).toList());
  }
}
