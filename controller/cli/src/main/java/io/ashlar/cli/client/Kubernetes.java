package io.ashlar.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.ashlar.cli.client.binding.Urls;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.Request;

/** The Kubernetes API, with the user's own credentials. Thread-safe. */
public final class Kubernetes implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String DRIVER = "/apis/storage.k8s.io/v1/csidrivers/csi.ashlar.io";

  /** The first request may wait for an interactive login. */
  private static final long LOGIN_MINUTES = 3;

  private final KubectlProxy proxy;
  private final Http http;
  private String namespace;

  /**
   * @param namespace of the installation; empty to discover it
   */
  Kubernetes(List<String> kubectlFlags, String namespace) throws Failure {
    this.proxy = KubectlProxy.start(kubectlFlags);
    this.http = Http.unix(proxy.socket());
    this.namespace = namespace;
  }

  /**
   * To be called once, first. The namespace comes from a cluster-scoped object, so that a tenant
   * cannot attract session tokens with a Service of the same name.
   */
  void connect() throws Failure, InterruptedException {
    proxy.awaitListening();
    ContentResponse driver =
        send("GET", DRIVER, request -> request.timeout(LOGIN_MINUTES, TimeUnit.MINUTES));
    if (driver.getStatus() == 401 || driver.getStatus() >= 500) {
      throw failure(driver);
    }
    if (namespace.isEmpty()) {
      namespace =
          parse(driver).at("/metadata/annotations").path("ashlar.io/namespace").asText("ashlar");
    }
  }

  public String namespace() {
    return namespace;
  }

  public static String inNamespace(String namespace, String path) {
    return "/api/v1/namespaces/" + Urls.encode(namespace) + path;
  }

  public JsonNode get(String path) throws Failure, InterruptedException {
    return request("GET", path, null);
  }

  public String text(String path) throws Failure, InterruptedException {
    return checked("GET", path, null).getContentAsString();
  }

  public JsonNode request(String method, String path, JsonNode body)
      throws Failure, InterruptedException {
    return parse(checked(method, path, body));
  }

  private ContentResponse checked(String method, String path, JsonNode body)
      throws Failure, InterruptedException {
    ContentResponse response = send(method, path, Http.json(body));
    if (response.getStatus() >= 400) {
      throw failure(response);
    }
    return response;
  }

  public ContentResponse send(String method, String path, Consumer<Request> content)
      throws Failure, InterruptedException {
    try {
      return http.send(method, path, content);
    } catch (IOException failed) {
      throw new Failure(
          ExitCodes.NO_CONTROLLER,
          "no response through the Kubernetes API: " + failed.getMessage(),
          "Try again, and check that 'kubectl version' works.");
    }
  }

  static Failure failure(ContentResponse response) {
    String reason =
        "Kubernetes: "
            + parse(response)
                .path("message")
                .asText(
                    "%d %s".formatted(response.getStatus(), response.getContentAsString().strip()));
    return switch (response.getStatus()) {
      case 401 -> new Failure(ExitCodes.FAILED, reason, "Renew your kubeconfig's credentials.");
      case 403 ->
          new Failure(
              ExitCodes.FAILED,
              reason,
              "Ask for a ClusterRoleBinding to ashlar-tenant, which shows your own namespaces."
                  + " Operators of the cluster need ashlar-viewer or ashlar-admin.");
      case 404 -> new Failure(ExitCodes.NOT_FOUND, reason, "Check the kubectl context.");
      default ->
          new Failure(ExitCodes.NO_CONTROLLER, reason, "Check that 'kubectl version' works.");
    };
  }

  private static JsonNode parse(ContentResponse response) {
    try {
      return JSON.readTree(response.getContent());
    } catch (IOException notJson) {
      return JSON.missingNode();
    }
  }

  /** A bundled object template. */
  public static ObjectNode template(String name) {
    try (InputStream yaml =
        Kubernetes.class.getResourceAsStream("/io/ashlar/cli/" + name + ".yaml")) {
      return (ObjectNode) new YAMLMapper().readTree(yaml);
    } catch (IOException corrupt) {
      throw new UncheckedIOException(corrupt);
    }
  }

  @Override
  public void close() {
    http.close();
    proxy.close();
  }
}
