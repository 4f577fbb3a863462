package io.ashlar.controller.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;

/** Carries the fields that a newer release wrote over to the rewritten record. Pure. */
final class UnknownFields {
  private UnknownFields() {}

  /** Adds to {@code next} the fields of {@code stored} that {@code type} does not declare. */
  static void carry(Class<?> type, JsonNode stored, JsonNode next) {
    List<StoredField> fields = StoredField.of(type);
    if (fields.isEmpty()) {
      return;
    }
    if (stored.isArray() && next.isArray()) {
      // Elements are matched by identity, not position: members come and go.
      next.forEach(element -> stored.forEach(old -> carry(type, old, element)));
    } else if (next instanceof ObjectNode object && sameIdentity(fields, stored, next)) {
      for (Map.Entry<String, JsonNode> property : stored.properties()) {
        String name = property.getKey();
        fields.stream()
            .filter(field -> field.name().equals(name))
            .findFirst()
            .ifPresentOrElse(
                field -> carry(field.type(), property.getValue(), next.path(name)),
                () -> object.set(name, property.getValue()));
      }
    }
  }

  private static boolean sameIdentity(List<StoredField> fields, JsonNode one, JsonNode other) {
    return fields.stream()
        .filter(StoredField::identity)
        .allMatch(
            field -> one.path(field.name()).asText().equals(other.path(field.name()).asText()));
  }
}
