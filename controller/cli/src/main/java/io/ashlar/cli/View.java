package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Renders one kind of object as text. */
interface View {
  List<String> columns();

  /** One cell for each column. */
  List<String> row(JsonNode object);

  /** A single object in full. */
  default String details(JsonNode object) {
    return Format.aligned(List.of(columns(), row(object)));
  }
}
