package io.ashlar.controller.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.ashlar.controller.api.http.Router;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.StringRequestContent;
import org.eclipse.jetty.io.Transport;
import org.eclipse.jetty.util.component.LifeCycle;

/**
 * Asks a controller's API on its Unix socket, and holds every answer against the OpenAPI document:
 * the status has to be described for that path and method, and the body to be of its schema.
 */
final class ApiClient implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** An answer; {@code body} is null if it has none. */
  record Answer(int status, JsonNode body, String entityTag) {
    String text(String field) {
      return body.path(field).asText();
    }
  }

  private final HttpClient http = new HttpClient();
  private final Path socket;
  private final ObjectNode document;

  ApiClient(Path socket) throws Exception {
    this.socket = socket;
    http.start();
    document =
        (ObjectNode) JSON.readTree(send("GET", "/openapi.json", null, Map.of()).getContent());
  }

  JsonNode document() {
    return document;
  }

  Answer get(String path) throws Exception {
    return ask("GET", path, null, Map.of());
  }

  Answer ask(String method, String path, String body) throws Exception {
    return ask(method, path, body, Map.of());
  }

  Answer ask(String method, String path, String body, Map<String, String> headers)
      throws Exception {
    ContentResponse response = send(method, path, body, headers);
    JsonNode json = response.getContent().length == 0 ? null : JSON.readTree(response.getContent());
    check(method, path, response, json);
    return new Answer(response.getStatus(), json, response.getHeaders().get("ETag"));
  }

  private ContentResponse send(String method, String path, String body, Map<String, String> headers)
      throws Exception {
    Request request =
        http.newRequest("http://localhost" + Router.ROOT + path)
            .transport(new Transport.TCPUnix(socket))
            .method(method)
            .timeout(20, TimeUnit.SECONDS)
            .headers(fields -> headers.forEach(fields::put));
    if (body != null) {
      request.body(new StringRequestContent("application/json", body));
    }
    return request.send();
  }

  private void check(String method, String path, ContentResponse response, JsonNode body) {
    JsonNode operation = operation(method, path.replaceAll("\\?.*", ""));
    if (operation.isMissingNode()) {
      assertThat(response.getStatus()).as("%s %s is not described", method, path).isIn(404, 405);
      operation = operation("GET", "/nodes");
    }
    JsonNode responses = operation.path("responses");
    JsonNode described =
        resolve(
            responses.has(Integer.toString(response.getStatus()))
                ? responses.path(Integer.toString(response.getStatus()))
                : responses.path("default"));
    boolean good = response.getStatus() < 400;
    assertThat(good == responses.has(Integer.toString(response.getStatus())))
        .as("%s %s answers %d", method, path, response.getStatus())
        .isTrue();
    if (!described.has("content")) {
      assertThat(body).isNull();
      return;
    }
    Map.Entry<String, JsonNode> content = described.path("content").properties().iterator().next();
    assertThat(response.getMediaType()).isEqualTo(content.getKey());
    ObjectNode schema = JSON.createObjectNode();
    schema.set("components", document.path("components"));
    schema.setAll((ObjectNode) content.getValue().path("schema"));
    assertThat(
            SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                .getSchema(schema)
                .validate(body))
        .as("%s %s: %s", method, path, body)
        .isEmpty();
  }

  private JsonNode resolve(JsonNode node) {
    return node.has("$ref") ? document.at(node.path("$ref").asText().substring(1)) : node;
  }

  private JsonNode operation(String method, String path) {
    return document.path("paths").properties().stream()
        .filter(each -> path.matches(each.getKey().replaceAll("\\{[^}]+}", "[^/]+")))
        .findFirst()
        .map(each -> each.getValue().path(method.toLowerCase(java.util.Locale.ROOT)))
        .orElse(JSON.missingNode());
  }

  @Override
  public void close() {
    LifeCycle.stop(http);
  }
}
