package io.ashlar.sanity.compat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** An operation of an OpenAPI document. */
record Route(String method, String path, JsonNode operation) {
  static List<Route> all(JsonNode document) {
    List<Route> routes = new ArrayList<>();
    for (var path : document.path("paths").properties()) {
      for (var entry : path.getValue().properties()) {
        if (entry.getValue().has("responses")) {
          routes.add(
              new Route(entry.getKey().toUpperCase(Locale.ROOT), path.getKey(), entry.getValue()));
        }
      }
    }
    return routes;
  }
}
