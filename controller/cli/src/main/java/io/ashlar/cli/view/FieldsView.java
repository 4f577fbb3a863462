package io.ashlar.cli.view;

import io.ashlar.cli.client.binding.ApiObject;
import io.ashlar.cli.client.binding.Document;
import io.ashlar.model.ByteSizes;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * A view whose details are all non-empty fields, including those that this release does not know.
 */
abstract class FieldsView<T extends ApiObject> implements View<T> {
  /** One value for each column; the empty ones are shown as a dash. */
  abstract List<String> cells(T object);

  /** The object, and nested objects whose fields are shown with its own. */
  List<ApiObject> parts(T object) {
    return List.of(object);
  }

  @Override
  public final List<String> row(T object) {
    return cells(object).stream().map(FieldsView::firstLine).map(Tables::orDash).toList();
  }

  @Override
  public final String details(T object) {
    return Tables.aligned(
        parts(object).stream()
            .flatMap(part -> Document.of(part).fields().stream())
            .map(field -> List.of(label(field.name()), text(field)))
            .filter(row -> !row.getLast().isEmpty())
            .toList());
  }

  static String size(long bytes) {
    return bytes == 0 ? "" : ByteSizes.text(bytes);
  }

  static String flag(boolean set) {
    return set ? "yes" : "";
  }

  private static String label(String field) {
    String words = field.replace("Bytes", "").replaceAll("[A-Z]", " $0").toLowerCase(Locale.ROOT);
    return Character.toUpperCase(words.charAt(0)) + words.substring(1) + ":";
  }

  private static String text(Document.Field field) {
    return switch (field.value()) {
      case List<?> values -> values.stream().map(Object::toString).collect(Collectors.joining(","));
      case Boolean set -> flag(set);
      case Long bytes when field.name().endsWith("Bytes") -> size(bytes);
      case Object other -> firstLine(other.toString());
    };
  }

  private static String firstLine(String text) {
    return text.lines().findFirst().orElse("");
  }
}
