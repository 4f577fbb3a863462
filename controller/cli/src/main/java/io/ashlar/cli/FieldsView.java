package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A view whose details are simply the object's non-empty fields. */
record FieldsView(List<String> columns, Function<JsonNode, List<String>> cells) implements View {
  /** Columns are written as {@code HEADING=/json/pointer}. */
  static FieldsView of(String... columns) {
    return new FieldsView(
        Stream.of(columns).map(it -> it.split("=")[0]).toList(),
        object ->
            Stream.of(columns)
                .map(it -> it.split("=")[1])
                .map(pointer -> cell(object, pointer))
                .toList());
  }

  private static String cell(JsonNode object, String pointer) {
    String text = text(pointer, object.at(pointer));
    if (pointer.equals("/state") && object.path("verification").asText().equals("damaged")) {
      return "damaged"; // the API keeps calling such a backup ready
    }
    long total = object.path("totalBytes").asLong();
    if (pointer.equals("/state") && total > 0 && !object.path("node").asText().isEmpty()) {
      return "%s %d%%".formatted(text, 100 * object.path("doneBytes").asLong() / total);
    }
    return text.isEmpty() ? "-" : text;
  }

  @Override
  public List<String> row(JsonNode object) {
    return cells.apply(object);
  }

  @Override
  public String details(JsonNode object) {
    return Format.aligned(
        Stream.concat(object.propertyStream(), object.path("spec").propertyStream())
            .map(field -> List.of(label(field.getKey()), text(field.getKey(), field.getValue())))
            .filter(row -> !row.getLast().isEmpty())
            .toList());
  }

  private static String label(String field) {
    String words = field.replace("Bytes", "").replaceAll("[A-Z]", " $0").toLowerCase(Locale.ROOT);
    return Character.toUpperCase(words.charAt(0)) + words.substring(1) + ":";
  }

  private static String text(String field, JsonNode value) {
    if (value.isArray()) {
      return value.valueStream().map(JsonNode::asText).collect(Collectors.joining(","));
    }
    if (value.isBoolean()) {
      return value.asBoolean() ? "yes" : "";
    }
    if (field.endsWith("Bytes")) {
      return value.asLong() == 0 ? "" : Sizes.text(value.asLong());
    }
    return value.asText("").lines().findFirst().orElse("");
  }
}
