package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.Failures.Failure;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.eclipse.jetty.client.BytesRequestContent;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.Request;

/** A client of the controller's JSON API. Blocks; for one thread. */
final class Api implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  static final String ROOT = "/api/v1";
  private static final long PAUSE_MILLIS = 300;
  private static final int ERROR = 400;
  private static final int NOT_FOUND = 404;

  private final Server server;
  private final Connection connection;
  private long endNanos;

  /**
   * @param timeout how long to wait for a long operation
   */
  Api(Server server, Duration timeout) throws Failure, InterruptedException {
    this.server = server;
    this.connection = server.connect();
    this.endNanos = System.nanoTime() + timeout.toNanos();
  }

  Connection connection() {
    return connection;
  }

  /** Encodes a path segment or query value. */
  static String part(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  JsonNode get(String path) throws Failure, InterruptedException {
    return ask("GET", path, null);
  }

  /**
   * All pages of a list as one.
   *
   * @param path with its filters
   * @param order key by which the objects are sorted
   */
  JsonNode all(String path, String order) throws Failure, InterruptedException {
    List<JsonNode> objects = new ArrayList<>();
    String after = "";
    do {
      JsonNode page = get(path + "&after=" + part(after));
      page.path("items").forEach(objects::add);
      after = page.path("next").asText();
    } while (!after.isEmpty());
    objects.sort(Comparator.comparing(object -> object.path(order).asText()));
    ObjectNode all = JSON.createObjectNode();
    all.putArray("items").addAll(objects);
    return all;
  }

  /**
   * Repeats the request while the controller reports it as in progress.
   *
   * @param body null for none
   * @return the object; missing if there is nothing to say
   */
  JsonNode ask(String method, String path, JsonNode body) throws Failure, InterruptedException {
    return exchange(method, path, Http.json(body));
  }

  void upload(String path, byte[] data) throws Failure, InterruptedException {
    var _ = exchange("PUT", path, request -> request.body(new BytesRequestContent(data)));
  }

  /** For a transfer that may take any time as long as it makes progress. */
  void restartTimeout(Duration timeout) {
    endNanos = System.nanoTime() + timeout.toNanos();
  }

  private JsonNode exchange(String method, String path, Consumer<Request> content)
      throws Failure, InterruptedException {
    boolean joining = false;
    while (true) {
      ContentResponse response = connection.send(method, ROOT + path, content);
      JsonNode answer = read(response);
      if (response.getStatus() < ERROR) {
        return answer;
      }
      if (joining && method.equals("DELETE") && response.getStatus() == NOT_FOUND) {
        return JSON.missingNode();
      }
      if (!answer.path("code").asText().equals("in-progress")) {
        throw refused(response.getStatus(), answer);
      }
      joining = true;
      pauseUnlessOver(answer.path("detail").asText());
    }
  }

  /** Pauses between polls; throws after the timeout. */
  void pauseUnlessOver(String what) throws Failure, InterruptedException {
    if (System.nanoTime() >= endNanos) {
      throw new Failure(
          Failures.NOT_YET,
          "not done yet: " + what,
          "The operation continues. Repeat the command, or raise --timeout.");
    }
    Thread.sleep(PAUSE_MILLIS);
  }

  private JsonNode read(ContentResponse response) throws Failure {
    try {
      return JSON.readTree(response.getContent());
    } catch (IOException notJson) {
      throw new Failure(
          Failures.NO_CONTROLLER,
          "%s responded with status %d, but not with JSON"
              .formatted(server.address(), response.getStatus()),
          "Check that --server names a controller's API.");
    }
  }

  private static Failure refused(int status, JsonNode problem) {
    return new Failure(
        status == NOT_FOUND ? Failures.NOT_FOUND : Failures.NOT_DONE,
        problem.path("title").asText() + ": " + problem.path("detail").asText(),
        problem.path("remedy").asText());
  }

  @Override
  public void close() {
    connection.close();
  }
}
