package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * A kind of object for people: some columns if there are several, and all that is to know of one.
 */
interface View {
  List<String> columns();

  /** What one object has in them. */
  List<String> row(JsonNode object);

  /** One object alone. */
  String details(JsonNode object);
}
