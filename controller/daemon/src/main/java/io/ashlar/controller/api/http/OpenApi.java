package io.ashlar.controller.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/** The OpenAPI document: {@code openapi.yaml}, merged with each resource's file. */
final class OpenApi {
  private final List<Resource> resources;

  OpenApi(List<Resource> resources) {
    this.resources = resources;
  }

  /** Not cached, because it is rarely requested. */
  ObjectNode document() {
    ObjectNode document = part("openapi");
    resources.forEach(resource -> merge(document, part(resource.name())));
    return document;
  }

  private static ObjectNode part(String name) {
    try (InputStream text =
        OpenApi.class.getResourceAsStream("/io/ashlar/controller/api/" + name + ".yaml")) {
      return (ObjectNode) new YAMLMapper().readTree(text);
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  private static void merge(ObjectNode into, ObjectNode from) {
    from.properties()
        .forEach(field -> {
          JsonNode there = into.get(field.getKey());
          if (there instanceof ObjectNode inner) {
            merge(inner, (ObjectNode) field.getValue());
          } else {
            into.set(field.getKey(), field.getValue());
          }
        });
  }
}
