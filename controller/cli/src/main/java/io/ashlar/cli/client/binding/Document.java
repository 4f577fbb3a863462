package io.ashlar.cli.client.binding;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator.Feature;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** JSON without a schema: a free-form response, or output that the CLI puts together. */
public record Document(JsonNode json) implements ApiObject {
  /**
   * A field, whether or not this release knows it.
   *
   * @param value a Boolean, a Long, a List of strings, or else a String, which is empty for an
   *     object
   */
  public record Field(String name, Object value) {}

  public static Document of(ApiObject object) {
    return new Document(object.json());
  }

  /** Has the form of a list response. */
  public static Document listOf(List<? extends ApiObject> items) {
    return new Document(Fields.toJson(Map.of("items", items)));
  }

  /** The same for records that the CLI has computed. */
  public static Document listOfRecords(List<? extends Record> items) {
    return new Document(new ObjectMapper().valueToTree(Map.of("items", items)));
  }

  /** Puts an id in front, for a response that does not name its subject. */
  public Document withId(String id) {
    ObjectNode object = Fields.object().put("id", id);
    json.forEachEntry(object::set);
    return new Document(object);
  }

  /** One for the object, or for each item of a list. Empty for objects without a name or an id. */
  public List<String> names() {
    return (json.has("items") ? json.get("items").valueStream() : Stream.of(json))
        .flatMap(it ->
            Stream.of("name", "id", "volumeName").filter(it::hasNonNull).limit(1).map(it::get))
        .map(JsonNode::asText)
        .toList();
  }

  public List<Field> fields() {
    return json.propertyStream().map(it -> new Field(it.getKey(), plain(it.getValue()))).toList();
  }

  private static Object plain(JsonNode value) {
    if (value.isArray()) {
      return Fields.list(value, JsonNode::asText);
    }
    if (value.isBoolean()) {
      return value.asBoolean();
    }
    return value.isIntegralNumber() ? value.asLong() : value.asText("");
  }

  public String toJson() {
    return serialize(new ObjectMapper().writerWithDefaultPrettyPrinter()) + "\n";
  }

  public String toYaml() {
    return serialize(
        YAMLMapper.builder()
            .disable(Feature.WRITE_DOC_START_MARKER)
            .enable(Feature.MINIMIZE_QUOTES)
            .enable(Feature.ALWAYS_QUOTE_NUMBERS_AS_STRINGS)
            .build()
            .writer());
  }

  private String serialize(ObjectWriter writer) {
    try {
      return writer.writeValueAsString(json);
    } catch (JsonProcessingException impossible) {
      throw new IllegalStateException("cannot serialize a JSON tree", impossible);
    }
  }
}
