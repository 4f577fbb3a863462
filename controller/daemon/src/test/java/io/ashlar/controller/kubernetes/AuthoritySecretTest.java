package io.ashlar.controller.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.controller.metadata.ClusterStore.StoreException;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a controller makes of an API server that has trouble of its own. */
class AuthoritySecretTest {
  private static final int HALF_AN_ANSWER = 0;
  private static final String EMPTY_SECRET =
      """
      {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "ca", "namespace": "ns"}}\
      """;

  private final Queue<Integer> troubles = new ArrayDeque<>();
  private HttpServer server;
  private KubernetesClient client;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    Config config =
        new ConfigBuilder(Config.empty())
            .withMasterUrl("http://127.0.0.1:" + server.getAddress().getPort())
            .build();
    client = KubernetesClients.open(config);
  }

  @AfterEach
  void stop() {
    client.close();
    server.stop(0);
  }

  /** One thread calls it. What is written to the Secret is given back as it came. */
  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] request = exchange.getRequestBody().readAllBytes();
      Integer trouble = troubles.poll();
      if (trouble == null) {
        boolean isSecret = exchange.getRequestURI().getPath().contains("/secrets/");
        byte[] known = isSecret ? EMPTY_SECRET.getBytes(StandardCharsets.UTF_8) : new byte[0];
        byte[] reply = request.length > 0 ? request : known;
        exchange.getResponseHeaders().add("Content-Type", "application/json");
        exchange.sendResponseHeaders(reply.length > 0 ? 200 : 404, reply.length);
        exchange.getResponseBody().write(reply);
      } else if (trouble == HALF_AN_ANSWER) {
        exchange.sendResponseHeaders(200, 100);
        exchange.getResponseBody().write('{');
        exchange.getResponseBody().flush();
      } else {
        exchange.sendResponseHeaders(trouble, -1);
      }
    }
  }

  @Test
  void troubleThatPassesIsWaitedFor() {
    troubles.addAll(List.of(HALF_AN_ANSWER, 503, 429));

    assertThat(new AuthoritySecret(client, "ns", "ca").open().certificate()).isNotNull();

    assertThat(troubles).isEmpty();
  }

  @Test
  void refusalIsTold() {
    troubles.addAll(List.of(403, 403));

    assertThatThrownBy(() -> new AuthoritySecret(client, "ns", "ca").open())
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("ns/ca cannot be used");
  }
}
