package io.ashlar.controller.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.controller.platform.access.ClaimRights;
import io.ashlar.controller.platform.access.Role;
import io.ashlar.controller.state.RefusedException;
import io.fabric8.kubernetes.api.model.authentication.UserInfo;
import io.fabric8.kubernetes.api.model.authentication.UserInfoBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The reviews that decide a tenant's rights, against a stand-in for the API server. */
final class AccessReviewsTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Set<String> GRANTS =
      Set.of(
          "dev shop list",
          "dev shop create",
          "dev shop update",
          "dev logs list",
          "dev logs update");

  private final AtomicInteger reviews = new AtomicInteger();
  private volatile boolean failing;
  private HttpServer server;
  private KubernetesClient client;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/apis/authorization.k8s.io/v1/subjectaccessreviews", this::review);
    server.start();
    client =
        KubernetesClients.open(
            new ConfigBuilder(Config.empty())
                .withMasterUrl("http://127.0.0.1:" + server.getAddress().getPort())
                .build());
  }

  @AfterEach
  void stop() {
    client.close();
    server.stop(0);
  }

  private void review(HttpExchange exchange) throws IOException {
    try (exchange) {
      reviews.incrementAndGet();
      ObjectNode review = (ObjectNode) JSON.readTree(exchange.getRequestBody());
      JsonNode asked = review.at("/spec/resourceAttributes");
      boolean allowed =
          asked.path("group").asText().isEmpty()
              && asked.path("resource").asText().equals("persistentvolumeclaims")
              && GRANTS.contains(
                  String.join(
                      " ",
                      review.at("/spec/groups/0").asText(),
                      asked.path("namespace").asText(),
                      asked.path("verb").asText()));
      review.putObject("status").put("allowed", allowed);
      byte[] body = JSON.writeValueAsBytes(review);
      exchange.getResponseHeaders().add("Content-Type", "application/json");
      exchange.sendResponseHeaders(failing ? 403 : 201, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private static UserInfo memberOf(String group) {
    return new UserInfoBuilder().withUsername("dana").withGroups(group).build();
  }

  @Test
  void rightsFollowThoseOnClaims() {
    AccessReviews access = new AccessReviews(client);
    ClaimRights rights = access.claimRightsOf(memberOf("dev"));
    List<String> namespaces = List.of("shop", "logs", "bank");

    assertThat(access.roleOf(memberOf("dev"))).isEqualTo(Role.NONE);
    assertThat(namespaces.stream().filter(rights::mayView)).containsExactly("shop", "logs");
    assertThat(namespaces.stream().filter(rights::mayChange)).containsExactly("shop");
    assertThat(rights.mayReadData("shop")).as("without the right to create pods").isFalse();
    assertThat(access.claimRightsOf(memberOf("guests")).mayView("shop")).isFalse();
  }

  @Test
  void decisionsAreCachedAndFailuresAreNot() {
    ClaimRights rights = new AccessReviews(client).claimRightsOf(memberOf("dev"));
    failing = true;
    assertThatThrownBy(() -> rights.mayView("shop")).isInstanceOf(RefusedException.class);
    failing = false;
    reviews.set(0);
    for (int round = 0; round < 2; round++) {
      assertThat(rights.mayView("shop")).isTrue();
      assertThat(rights.mayView("bank")).isFalse();
    }
    assertThat(reviews).hasValue(2);
  }
}
