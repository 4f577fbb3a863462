package io.ashlar.cli.client.binding;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Reads and writes JSON fields for the generated types. */
public final class Fields {
  private Fields() {}

  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  public static <T> Optional<T> optional(JsonNode value, Function<JsonNode, T> reader) {
    return value.isMissingNode() || value.isNull()
        ? Optional.empty()
        : Optional.of(reader.apply(value));
  }

  public static <T> List<T> list(JsonNode array, Function<JsonNode, T> reader) {
    return array.valueStream().map(reader).toList();
  }

  /** Keeps the order of the keys. */
  public static <T> Map<String, T> map(JsonNode object, Function<JsonNode, T> reader) {
    Map<String, T> map = new LinkedHashMap<>();
    object.forEachEntry((key, value) -> map.put(key, reader.apply(value)));
    return Collections.unmodifiableMap(map);
  }

  /** Null removes the field. */
  public static void set(ObjectNode object, String name, Object value) {
    if (value == null) {
      object.remove(name);
    } else {
      object.set(name, toJson(value));
    }
  }

  static JsonNode toJson(Object value) {
    JsonNodeFactory nodes = JsonNodeFactory.instance;
    return switch (value) {
      case ApiObject object -> object.json();
      case ApiEnum constant -> nodes.textNode(constant.text());
      case String text -> nodes.textNode(text);
      case Long number -> nodes.numberNode(number);
      case Double number -> nodes.numberNode(number);
      case Boolean flag -> nodes.booleanNode(flag);
      case List<?> list -> nodes.arrayNode().addAll(list.stream().map(Fields::toJson).toList());
      case Map<?, ?> map -> {
        ObjectNode object = object();
        map.forEach((key, entry) -> set(object, key.toString(), entry));
        yield object;
      }
      default -> throw new IllegalStateException("no JSON form for " + value.getClass());
    };
  }
}
