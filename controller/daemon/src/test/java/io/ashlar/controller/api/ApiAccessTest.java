package io.ashlar.controller.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.controller.TestCluster;
import io.ashlar.controller.platform.access.CertificateAuthority;
import io.ashlar.tls.Pem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The API over the network: with TLS, and for those who have the token. */
final class ApiAccessTest {
  private static final String TOKEN = "0123456789abcdef0123456789abcdef";

  private static final String VIEWER = "v".repeat(32);

  @TempDir Path folder;
  private final CertificateAuthority authority = CertificateAuthority.create(Instant.now());
  private Path tokenFile;
  private TestCluster cluster;
  private HttpClient client;

  @BeforeEach
  void start() throws Exception {
    KeyPair keys = CertificateAuthority.newKeys();
    Files.writeString(
        folder.resolve("tls.crt"),
        Pem.of(List.of(authority.issue(keys.getPublic(), "localhost", Instant.now()))));
    Files.writeString(folder.resolve("tls.key"), Pem.of(keys.getPrivate()));
    tokenFile = Files.writeString(folder.resolve("token"), TOKEN + "\n");
    Files.writeString(folder.resolve("users"), "ops viewer " + VIEWER);
    cluster = new TestCluster(folder, 0, Duration.ofSeconds(5));
    cluster.stopController();
    cluster.serveApi(remote());
    cluster.startController();
    client = HttpClient.newBuilder().sslContext(trusting()).build();
  }

  private ApiServer.Remote remote() {
    return new ApiServer.Remote(
        new InetSocketAddress("localhost", 0),
        folder,
        tokenFile,
        folder.resolve("users"),
        "localhost");
  }

  private SSLContext trusting() throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry("authority", authority.certificate());
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private HttpResponse<String> ask(String scheme, String authorization) throws Exception {
    return client.send(
        HttpRequest.newBuilder(
                URI.create(
                    "%s://localhost:%d/api/v1/nodes"
                        .formatted(scheme, cluster.controller().apiPort())))
            .header("Authorization", authorization)
            .timeout(Duration.ofSeconds(10))
            .build(),
        BodyHandlers.ofString());
  }

  @Test
  void onlyTheTokenOpensIt() throws Exception {
    assertThat(ask("https", "Bearer " + TOKEN).statusCode()).isEqualTo(200);
    for (String wrong : List.of("Bearer", "Bearer " + TOKEN + "0", "Basic " + TOKEN, TOKEN)) {
      HttpResponse<String> refused = ask("https", wrong);
      assertThat(refused.statusCode()).as(wrong).isEqualTo(401);
      assertThat(refused.body()).contains("Authorization: Bearer").doesNotContain(TOKEN, "items");
    }
  }

  @Test
  void theCookiesOfASignOnProxyFit() throws Exception {
    URI nodes =
        URI.create("https://localhost:%d/api/v1/nodes".formatted(cluster.controller().apiPort()));
    HttpRequest request =
        HttpRequest.newBuilder(nodes)
            .header("Authorization", "Bearer " + TOKEN)
            .header("Cookie", "_oauth2_proxy=" + "c".repeat(30_000))
            .build();
    assertThat(client.send(request, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
  }

  @Test
  void anotherTokenCountsAsSoonAsItsFileIsThere() throws Exception {
    String next = TOKEN.replace('0', 'f');
    Files.writeString(tokenFile, next);
    assertThat(ask("https", "Bearer " + TOKEN).statusCode()).isEqualTo(401);
    assertThat(ask("https", "Bearer " + next).statusCode()).isEqualTo(200);
  }

  @Test
  void plainTextIsNotAnswered() {
    assertThatThrownBy(() -> ask("http", "Bearer " + TOKEN)).isInstanceOf(IOException.class);
  }

  @Test
  void aTokenThatCanBeGuessedStopsTheStart() throws Exception {
    cluster.stopController();
    Files.writeString(tokenFile, "secret");
    assertThatThrownBy(cluster::startController)
        .isInstanceOf(IOException.class)
        .hasMessageContaining("has 6 characters");
    Files.writeString(tokenFile, TOKEN);
    cluster.startController();
  }

  private HttpResponse<String> send(String method, String path, String... headers)
      throws Exception {
    return client.send(
        HttpRequest.newBuilder(
                URI.create(
                    "https://localhost:" + cluster.controller().apiPort() + "/api/v1" + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .headers(headers)
            .build(),
        BodyHandlers.ofString());
  }

  @Test
  void everyRouteNeedsATokenAndEveryChangeAnAdmin() throws Exception {
    JsonNode paths =
        new ObjectMapper()
            .readTree(send("GET", "/openapi.json", "X-Ashlar-Token", VIEWER).body())
            .path("paths");
    assertThat(paths).isNotEmpty();
    for (Map.Entry<String, JsonNode> route : paths.properties()) {
      String path = route.getKey().replaceAll("[{}]", "");
      for (String method : List.of("GET", "POST", "PUT", "PATCH", "DELETE")) {
        if (route.getValue().has(method.toLowerCase(Locale.ROOT))) {
          assertThat(send(method, path, "Accept", "*/*").statusCode()).as(path).isEqualTo(401);
          if (!method.equals("GET") && !path.equals("/session")) {
            assertThat(send(method, path, "X-Ashlar-Token", VIEWER).statusCode())
                .as(path)
                .isEqualTo(403);
          }
        }
      }
    }
  }

  @Test
  void crossSiteRequestsAreRefusedEvenWithAToken() throws Exception {
    assertThat(
            send("GET", "/nodes", "X-Ashlar-Token", TOKEN, "Origin", "https://other.invalid")
                .statusCode())
        .isEqualTo(403);
    assertThat(
            send("GET", "/nodes", "X-Ashlar-Token", TOKEN, "Sec-Fetch-Site", "same-site")
                .statusCode())
        .isEqualTo(403);
    HttpResponse<String> own =
        send("GET", "/whoami", "X-Ashlar-Token", VIEWER, "Sec-Fetch-Site", "same-origin");
    assertThat(own.body()).contains("ops", "viewer");
    assertThat(own.headers().firstValue("Content-Security-Policy").orElseThrow())
        .contains("default-src");
  }
}
