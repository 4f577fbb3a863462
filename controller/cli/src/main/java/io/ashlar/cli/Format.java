package io.ashlar.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator.Feature;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.util.ArrayList;
import java.util.List;

/** How results are printed; the names are the values of {@code --output}. */
enum Format {
  table,
  wide,
  json,
  yaml;

  boolean isText() {
    return this == table || this == wide;
  }

  /** Ends with a newline. An object with {@code items} is a list. */
  String text(JsonNode object, View view) {
    if (!isText()) {
      return serialize(object);
    }
    return object.has("items") ? rows(object.path("items"), view) : view.details(object);
  }

  String serialize(JsonNode object) {
    try {
      return switch (this) {
        case table, wide, json ->
            new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(object) + "\n";
        case yaml ->
            YAMLMapper.builder()
                .disable(Feature.WRITE_DOC_START_MARKER)
                .enable(Feature.MINIMIZE_QUOTES)
                .enable(Feature.ALWAYS_QUOTE_NUMBERS_AS_STRINGS)
                .build()
                .writeValueAsString(object);
      };
    } catch (JsonProcessingException impossible) {
      throw new IllegalStateException("cannot print what was read", impossible);
    }
  }

  private static String rows(JsonNode items, View view) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(view.columns());
    items.forEach(item -> rows.add(view.row(item)));
    return aligned(rows);
  }

  /** Columns as wide as what is in them. */
  static String aligned(List<List<String>> rows) {
    int[] widths = new int[rows.getFirst().size()];
    for (List<String> row : rows) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    StringBuilder text = new StringBuilder();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < widths.length; i++) {
        line.append(Terminal.printable(row.get(i)))
            .repeat(' ', widths[i] - row.get(i).length() + 2);
      }
      text.append(line.toString().stripTrailing()).append('\n');
    }
    return text.toString();
  }

  static String orDash(String cell) {
    return cell.isEmpty() ? "-" : cell;
  }
}
