package io.ashlar.sanity.compat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Flattens the JSON schemas of the chart and the OpenAPI document into fields, types and choices.
 */
final class SchemaFacts {
  /** Decides what "required" means for compatibility. */
  private enum Role {
    /** The caller must send the field. */
    REQUEST,
    /** The caller can rely on the field. */
    RESPONSE,
    /** The chart's defaults supply the field. */
    VALUES
  }

  private final JsonNode document;
  private final Set<String> facts = new TreeSet<>();

  private SchemaFacts(JsonNode document) {
    this.document = document;
  }

  static Set<String> ofChart(Path tree) throws IOException {
    SchemaFacts chart =
        new SchemaFacts(
            new ObjectMapper()
                .readTree(tree.resolve("deploy/helm/ashlar/values.schema.json").toFile()));
    chart.addSchema("values", chart.document, Role.VALUES);
    return chart.facts;
  }

  static Set<String> ofOpenApi(JsonNode document) {
    SchemaFacts api = new SchemaFacts(document);
    for (Route route : Route.all(document)) {
      api.addOperation(route.method() + " " + route.path(), route.operation());
    }
    return api.facts;
  }

  private void addOperation(String route, JsonNode operation) {
    facts.add(route);
    for (JsonNode reference : operation.path("parameters")) {
      JsonNode parameter = resolve(reference);
      String name = parameter.path("in").asText() + " " + parameter.path("name").asText();
      addSchema(route + " " + name, parameter.path("schema"), Role.REQUEST);
      if (parameter.path("required").asBoolean()) {
        facts.add(route + InterfaceList.REQUIRES + name);
      }
    }
    addBody(route + " request", operation.path("requestBody"), Role.REQUEST);
    // All routes share the error response, so it is listed once.
    operation
        .path("responses")
        .forEachEntry((status, response) ->
            addBody(
                status.equals("default") ? "error" : route + " " + status,
                response,
                Role.RESPONSE));
  }

  private void addBody(String name, JsonNode reference, Role role) {
    JsonNode body = resolve(reference);
    if (!body.isMissingNode()) {
      facts.add(name);
    }
    body.path("headers").forEachEntry((header, _) -> facts.add(name + " header " + header));
    body.path("content").forEach(content -> addSchema(name, content.path("schema"), role));
  }

  private void addSchema(String path, JsonNode reference, Role role) {
    JsonNode schema = resolve(reference);
    if (!schema.isObject()) {
      return;
    }
    JsonNode type = schema.path("type");
    if ((type.isMissingNode() && !schema.has("enum")) || schema.has("properties")) {
      facts.add(path);
    }
    if (type.isTextual()) {
      facts.add(path + ": " + type.asText());
    }
    type.forEach(alternative -> facts.add(path + ": " + alternative.asText()));
    schema.path("enum").forEach(choice -> facts.add(path + " = " + choice));
    for (JsonNode field : schema.path("required")) {
      switch (role) {
        case REQUEST -> facts.add(path + InterfaceList.REQUIRES + field.asText());
        case RESPONSE -> facts.add(path + "." + field.asText() + " is always present");
        case VALUES -> {}
      }
    }
    schema
        .path("properties")
        .forEachEntry((name, field) -> addSchema(path + "." + name, field, role));
    addSchema(path + "[]", schema.path("items"), role);
    addSchema(path + ".*", schema.path("additionalProperties"), role);
    for (String union : List.of("anyOf", "oneOf", "allOf")) {
      schema.path(union).forEach(alternative -> addSchema(path, alternative, role));
    }
  }

  private JsonNode resolve(JsonNode node) {
    return node.has("$ref") ? resolve(document.at(node.path("$ref").asText().substring(1))) : node;
  }
}
