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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.StringRequestContent;
import org.eclipse.jetty.util.component.LifeCycle;

/** A conversation with the controller's JSON API. Blocks; for one thread. */
final class Api implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final long ANSWER_SECONDS = 30;
  private static final long PAUSE_MILLIS = 300;
  private static final int ERROR = 400;
  private static final int NOT_FOUND = 404;

  private final Server server;
  private final HttpClient http;
  private final long endNanos;

  /**
   * @param timeout after which a request that goes on is not joined any more
   */
  Api(Server server, Duration timeout) throws Failure {
    this.server = server;
    this.http = server.client();
    this.endNanos = System.nanoTime() + timeout.toNanos();
    LifeCycle.start(http);
  }

  /** One part of a path. */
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
   * Answers when the work is done: a request that goes on at the controller is repeated, which
   * joins it.
   *
   * @param body null for none
   * @return the object; missing if there is nothing to say
   */
  JsonNode ask(String method, String path, JsonNode body) throws Failure, InterruptedException {
    boolean joining = false;
    while (true) {
      ContentResponse response = send(method, path, body);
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

  /** Before something is looked at again. */
  void pauseUnlessOver(String what) throws Failure, InterruptedException {
    if (System.nanoTime() >= endNanos) {
      throw new Failure(
          Failures.NOT_YET,
          "not done yet: " + what,
          "It goes on. Repeat the command to wait longer, with a longer --timeout.");
    }
    Thread.sleep(PAUSE_MILLIS);
  }

  private ContentResponse send(String method, String path, JsonNode body)
      throws Failure, InterruptedException {
    Request request =
        http.newRequest(server.at(path)).method(method).timeout(ANSWER_SECONDS, TimeUnit.SECONDS);
    server.prepare(request);
    if (body != null) {
      request.body(new StringRequestContent("application/json", body.toString()));
    }
    try {
      return request.send();
    } catch (ExecutionException | TimeoutException failed) {
      Throwable cause = failed.getCause() == null ? failed : failed.getCause();
      throw new Failure(
          Failures.NO_CONTROLLER,
          "no controller answers on %s: %s".formatted(server.address(), cause.getMessage()),
          "Run this where a controller runs, as its user or root, or say with --server where one"
              + " is. On Kubernetes: kubectl exec -n ashlar deploy/ashlar-controller -- ashlar"
              + " ...");
    }
  }

  private JsonNode read(ContentResponse response) throws Failure {
    try {
      return JSON.readTree(response.getContent());
    } catch (IOException notJson) {
      throw new Failure(
          Failures.NO_CONTROLLER,
          "%s answers with status %d, but not as a controller does"
              .formatted(server.address(), response.getStatus()),
          "Look whether --server names the API of a controller.");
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
    LifeCycle.stop(http);
  }
}
