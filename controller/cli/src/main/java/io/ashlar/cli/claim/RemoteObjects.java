package io.ashlar.cli.claim;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.cli.client.Kubernetes;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.StringRequestContent;

/** {@link ObjectApi} on a real API server. */
public record RemoteObjects(Kubernetes kubernetes) implements ObjectApi {
  private static final ObjectMapper JSON = new ObjectMapper();

  @Override
  public Optional<JsonNode> find(String path) throws Failure, Pending, InterruptedException {
    ContentResponse response = send("GET", path, _ -> {});
    return response.getStatus() == 404 ? Optional.empty() : Optional.of(read(response));
  }

  @Override
  public JsonNode write(String method, String path, JsonNode body)
      throws Failure, Pending, InterruptedException {
    String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
    ContentResponse response =
        send(
            method, path, request -> request.body(new StringRequestContent(type, body.toString())));
    boolean harmless =
        (response.getStatus() == 404 && method.equals("DELETE"))
            || (response.getStatus() == 409 && path.endsWith("?dryRun=All"));
    return harmless ? JSON.missingNode() : read(response);
  }

  @Override
  public String lastLogLine(String podPath, String container) throws InterruptedException {
    try {
      return kubernetes.text(podPath + "/log?tailLines=1&container=" + container).strip();
    } catch (Failure unreadable) {
      return "";
    }
  }

  private ContentResponse send(String method, String path, Consumer<Request> content)
      throws Pending, InterruptedException {
    try {
      return kubernetes.send(method, path, content);
    } catch (Failure unreachable) {
      throw Pending.waitingFor("the API server: " + unreachable.getMessage());
    }
  }

  private static JsonNode read(ContentResponse response) throws Failure, Pending {
    int status = response.getStatus();
    JsonNode body;
    try {
      body = JSON.readTree(response.getContent());
    } catch (IOException notJson) {
      throw Pending.waitingFor("the API server: status " + status);
    }
    if (status < 300) {
      return body;
    }
    String reason = body.path("message").asText("status " + status);
    // A quota still counts a deleted object for a moment.
    if (status == 409 || status == 429 || status >= 500 || reason.contains("exceeded quota")) {
      throw Pending.waitingFor("the API server: " + reason);
    }
    throw new Failure(ExitCodes.FAILED, "Kubernetes: " + reason);
  }
}
