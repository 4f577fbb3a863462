package io.ashlar.cli.generator;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;

/** Maps schemas to Java types, and collects the source of each object and enum type it meets. */
final class SchemaTypes {
  /**
   * @param read turns an expression of type JsonNode into one of this type
   */
  record JavaType(String name, String boxed, UnaryOperator<String> read) {
    static JavaType wrapper(String name) {
      return new JavaType(name, name, json -> "new %s(%s)".formatted(name, json));
    }
  }

  /** For free-form objects, and for schemas without a single type. */
  static final JavaType UNTYPED = JavaType.wrapper("Document");

  private final JsonNode document;
  private final Map<String, JsonNode> declared = new HashMap<>();
  private final Map<String, String> sources = new HashMap<>();

  SchemaTypes(JsonNode document) {
    this.document = document;
    document.at("/components/schemas").forEachEntry((name, schema) -> of(schema, name));
  }

  JsonNode document() {
    return document;
  }

  /** By type name. */
  Map<String, String> sources() {
    return sources;
  }

  JsonNode resolve(JsonNode node) {
    return node.has("$ref")
        ? resolve(document.requiredAt(node.get("$ref").asText().substring(1)))
        : node;
  }

  /**
   * @param name for an inline object or enum that has no title
   */
  JavaType of(JsonNode schema, String name) {
    if (schema.has("$ref")) {
      return of(resolve(schema), schema.get("$ref").asText().replaceFirst(".*/", ""));
    }
    String type = JavaText.type(schema.path("title").asText(name));
    if (schema.path("enum").path(0).isTextual()) {
      if (declare(type, schema)) {
        sources.put(type, comment(schema) + enumSource(type, schema));
      }
      return new JavaType(type, type, json -> "new %s(%s.asText(\"\"))".formatted(type, json));
    }
    if (schema.has("properties")) {
      if (declare(type, schema)) {
        sources.put(type, comment(schema) + objectSource(type, schema));
      }
      return JavaType.wrapper(type);
    }
    JsonNode kind = schema.path("type");
    return switch (kind.isArray() ? kind.get(0).asText() : kind.asText()) {
      case "string" -> new JavaType("String", "String", json -> json + ".asText(\"\")");
      case "integer" -> new JavaType("long", "Long", json -> json + ".asLong()");
      case "number" -> new JavaType("double", "Double", json -> json + ".asDouble()");
      case "boolean" -> new JavaType("boolean", "Boolean", json -> json + ".asBoolean()");
      case "array" -> container("List<%s>", "list", of(schema.path("items"), type + "Item"));
      default ->
          schema.path("additionalProperties").isObject()
              ? container(
                  "Map<String, %s>", "map", of(schema.get("additionalProperties"), type + "Value"))
              : UNTYPED;
    };
  }

  /** The type of the objects in a list response. */
  Optional<String> itemType(JsonNode schema) {
    JsonNode object = resolve(schema);
    JsonNode item = object.at("/properties/items/items");
    return isAlwaysPresent(object, "items") && item.has("$ref") && resolve(item).has("properties")
        ? Optional.of(of(item, "").name())
        : Optional.empty();
  }

  boolean isPage(JsonNode schema) {
    return itemType(schema).isPresent() && isAlwaysPresent(resolve(schema), "next");
  }

  private boolean declare(String type, JsonNode schema) {
    JsonNode earlier = declared.putIfAbsent(type, schema);
    if (earlier != null && !earlier.equals(schema)) {
      throw new IllegalArgumentException("two schemas are named " + type + ": give one a title");
    }
    return earlier == null;
  }

  private static JavaType container(String format, String reader, JavaType element) {
    String name = format.formatted(element.boxed());
    return new JavaType(name, name, json -> apply(reader, json, element));
  }

  private static String apply(String reader, String json, JavaType type) {
    // Nested lambdas need distinct parameter names.
    String parameter = "v" + type.name().chars().filter(c -> c == '<').count() + reader;
    return "Fields.%s(%s, %s -> %s)"
        .formatted(reader, json, parameter, type.read().apply(parameter));
  }

  private static boolean isAlwaysPresent(JsonNode object, String field) {
    return contains(object.path("required"), field)
        && !contains(object.path("properties").path(field).path("type"), "null");
  }

  private static boolean contains(JsonNode array, String text) {
    return array.valueStream().anyMatch(it -> it.asText().equals(text));
  }

  private static String comment(JsonNode schema) {
    return JavaText.comment(schema.path("description").asText());
  }

  private static String enumSource(String type, JsonNode schema) {
    StringBuilder constants = new StringBuilder();
    StringJoiner names = new StringJoiner(", ");
    for (JsonNode value : schema.get("enum")) {
      if (value.isTextual()) {
        names.add(JavaText.constant(value.asText()));
        constants.append(
            "  public static final %1$s %2$s = new %1$s(%3$s);\n"
                .formatted(type, JavaText.constant(value.asText()), value));
      }
    }
    return """
    public record %1$s(String text) implements ApiEnum {
    %2$s
      public static final List<%1$s> KNOWN = List.of(%3$s);

      public boolean is(%1$s... values) {
        return java.util.Arrays.stream(values).anyMatch(value -> value.text.equals(text));
      }

      @Override
      public String toString() {
        return text;
      }
    }
    """
        .formatted(type, constants, names);
  }

  private String objectSource(String type, JsonNode schema) {
    StringBuilder getters = new StringBuilder();
    StringBuilder setters = new StringBuilder();
    for (Map.Entry<String, JsonNode> property : schema.get("properties").properties()) {
      String field = property.getKey();
      JavaType value = of(property.getValue(), type + JavaText.type(field));
      String json = "json.path(\"%s\")".formatted(field);
      boolean present = isAlwaysPresent(schema, field);
      getters.append(
          """
          %spublic %s %s() {
            return %s;
          }

          """
              .formatted(
                  comment(property.getValue()),
                  present ? value.name() : "Optional<" + value.boxed() + ">",
                  JavaText.member(field),
                  present ? value.read().apply(json) : apply("optional", json, value)));
      setters.append(
          """
          public Builder %s(%s value) {
            Fields.set(json, "%s", value);
            return this;
          }

          """
              .formatted(JavaText.member(field), value.boxed(), field));
    }
    String supertype =
        itemType(schema)
            .map(item -> (isPage(schema) ? "Page<" : "ItemList<") + item + ">")
            .orElse("ApiObject");
    return """
    public record %1$s(JsonNode json) implements %2$s {
    %3$s  public static Builder builder() {
        return new Builder(Fields.object());
      }

      public Builder toBuilder() {
        return new Builder(json.deepCopy());
      }

      /** A null value omits the field. */
      public static final class Builder {
        private final ObjectNode json;

        private Builder(ObjectNode json) {
          this.json = json;
        }

    %4$s    public %1$s build() {
          return new %1$s(json.deepCopy());
        }
      }
    }
    """
        .formatted(type, supertype, getters.toString().indent(2), setters.toString().indent(4));
  }
}
