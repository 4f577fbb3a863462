package io.ashlar.sanity.soak;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/**
 * A client of the JSON API that repeats a request while it is in progress, has no response, or is
 * refused during a fault. The CLI would cost a JVM start for each.
 */
public record RetryingApi(DevCluster cluster, FaultTimeline faults) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Set<String> TRANSIENT =
      Set.of("unreachable", "store", "wrong-state", "exhausted");
  private static final long POLL_MILLIS = 500;

  /** Returns a missing node if the object does not exist. */
  public JsonNode get(String path) throws Exception {
    return request("GET", path, Map.of(), () -> false);
  }

  public void send(String method, String path, Map<String, ?> body) throws Exception {
    request(method, path, body, () -> false);
  }

  /**
   * Sends a request that is not idempotent.
   *
   * @param applied whether an earlier attempt has taken effect
   */
  public void sendOnce(String method, String path, Map<String, ?> body, Callable<Boolean> applied)
      throws Exception {
    request(method, path, body, applied);
  }

  public JsonNode awaitState(String path, String pattern) throws Exception {
    return await(path, it -> it.path("state").asText().matches(pattern));
  }

  public JsonNode await(String path, Predicate<JsonNode> wanted) throws Exception {
    Instant end = Instant.now().plus(FaultTimeline.TIMEOUT);
    while (true) {
      JsonNode now = get(path);
      if (wanted.test(now)) {
        return now;
      }
      pause(end, path + ": " + now);
    }
  }

  private JsonNode request(
      String method, String path, Map<String, ?> body, Callable<Boolean> applied) throws Exception {
    Instant end = Instant.now().plus(FaultTimeline.TIMEOUT);
    do {
      Instant begun = Instant.now();
      String failure = method + " " + path + ": ";
      try {
        String output = curl(method, path, body);
        int statusAt = output.length() - 3;
        JsonNode response = JSON.readTree(output.substring(0, statusAt));
        String code = response.path("code").asText();
        if (output.charAt(statusAt) == '2') {
          return response;
        }
        if (method.equals("GET") && code.equals("not-found")) {
          return MissingNode.getInstance();
        }
        failure += response;
        boolean explained = TRANSIENT.contains(code) && !faults.since(begun).isEmpty();
        if (!explained && !code.equals("in-progress")) {
          throw new AssertionError(failure);
        }
      } catch (IOException noResponse) {
        failure += noResponse.getMessage();
      }
      pause(end, failure);
    } while (!applied.call());
    return MissingNode.getInstance();
  }

  /**
   * Returns the body, followed by the status. It outwaits a stopped controller, which would
   * otherwise get the request twice.
   */
  private String curl(String method, String path, Map<String, ?> body)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("curl", "-sS", "-m", "90", "-X", method));
    command.addAll(List.of("-w", "%{http_code}", "--unix-socket", cluster.apiSocket().toString()));
    if (!method.matches("GET|DELETE")) {
      command.addAll(
          List.of("-H", "content-type:application/json", "-d", JSON.writeValueAsString(body)));
    }
    command.add("http://localhost/api/v1" + path);
    return Commands.run(100, command);
  }

  private static void pause(Instant end, String state) throws InterruptedException {
    if (Instant.now().isAfter(end)) {
      throw new AssertionError("timed out: " + state);
    }
    Thread.sleep(POLL_MILLIS);
  }
}
