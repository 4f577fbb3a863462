package io.ashlar.controller.api;

import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.ashlar.controller.metadata.EtcdServers;
import io.ashlar.tls.Pem;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example's configuration, with the oauth2-proxy that {@code ASHLAR_OAUTH2_PROXY} names. */
@Tag("server")
final class SingleSignOnTest {
  @TempDir Path folder;
  private MockProvider provider;
  private String site;

  @Test
  void kubernetesDecidesWhatASignedInUserMayDo() throws Exception {
    assertThat(System.getenv("ASHLAR_OAUTH2_PROXY"))
        .as("ASHLAR_OAUTH2_PROXY, which the check cluster-stores sets")
        .isNotBlank();
    provider = new MockProvider();
    Path authority =
        Files.writeString(
            folder.resolve("provider.crt"), Pem.of(List.of(provider.authority.certificate())));
    try (var _ = provider;
        ClaimCluster cluster =
            new ClaimCluster(
                folder,
                "--oidc-issuer-url=" + provider.issuer(),
                "--oidc-ca-file=" + authority,
                "--oidc-client-id=kubernetes",
                "--oidc-username-claim=email",
                "--oidc-groups-claim=groups")) {
      cluster.chart.create(
          "default",
          """
          apiVersion: rbac.authorization.k8s.io/v1
          kind: ClusterRoleBinding
          metadata: {name: storage-team}
          roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: ashlar-admin}
          subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: storage}]
          """);
      Process proxy = startProxy(cluster.api.cluster.controller().apiPort(), authority);
      try {
        signInAndOut(proxy);
      } finally {
        proxy.destroyForcibly().waitFor();
      }
    }
  }

  private void signInAndOut(Process proxy) throws Exception {
    try (HttpClient admin = browser();
        HttpClient stranger = browser()) {
      await(() -> !proxy.isAlive() || catchThrowable(() -> get(admin, "/ping")) == null);
      assertThat(proxy.isAlive()).as(Files.readString(folder.resolve("proxy.log"))).isTrue();
      assertThat(get(admin, "/api/v1/whoami").statusCode()).isEqualTo(401);

      signIn(admin, "storage");
      // The API server fetches the provider's keys in the background.
      await(() -> get(admin, "/api/v1/whoami").statusCode() == 200);
      assertThat(get(admin, "/api/v1/whoami").body())
          .contains("\"user\":\"storage@example.com\"", "\"role\":\"admin\"");
      assertThat(change(admin, "cross-site")).isEqualTo(403);
      assertThat(change(admin, "same-origin")).isEqualTo(200);

      signIn(stranger, "guest");
      assertThat(get(stranger, "/api/v1/whoami").body()).contains("guest@example.com");
      assertThat(get(stranger, "/api/v1/volumes").statusCode()).isEqualTo(403);
      assertThat(change(stranger, "same-origin")).isEqualTo(403);

      var _ = get(admin, "/oauth2/sign_out");
      assertThat(get(admin, "/api/v1/whoami").statusCode()).isEqualTo(401);
    }
  }

  /** Only the addresses differ from the example, and the cookie, since there is no Ingress. */
  private Process startProxy(int apiPort, Path providerAuthority) throws Exception {
    String listen = "127.0.0.1:" + EtcdServers.freePorts(1).getFirst();
    site = "http://" + listen;
    String config =
        new YAMLMapper()
            .readTree(Path.of("../../deploy/examples/single-sign-on.yaml").toFile())
            .requiredAt("/data/oauth2-proxy.cfg")
            .asText()
            .replace("https://login.example.com", provider.issuer())
            .replace("https://ashlar.example.com", site)
            .replace("0.0.0.0:4180", listen)
            .replace("ashlar-api.ashlar.svc:7436", "localhost:" + apiPort);
    Path authorities = Files.createDirectory(folder.resolve("authority"));
    Files.copy(folder.resolve("api-ca.crt"), authorities.resolve("ca.crt"));
    ProcessBuilder command =
        new ProcessBuilder(
                System.getenv("ASHLAR_OAUTH2_PROXY"),
                "--config=" + Files.writeString(folder.resolve("proxy.cfg"), config),
                "--cookie-secure=false")
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("proxy.log").toFile());
    command.environment().clear();
    command
        .environment()
        .putAll(
            Map.of(
                "SSL_CERT_FILE",
                providerAuthority.toString(),
                "SSL_CERT_DIR",
                authorities.toString(),
                "OAUTH2_PROXY_CLIENT_SECRET",
                "secret",
                "OAUTH2_PROXY_COOKIE_SECRET",
                "0123456789abcdef0123456789abcdef"));
    return command.start();
  }

  private HttpClient browser() throws Exception {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .sslContext(SecuredCluster.trusting(provider.authority.certificate()))
        .cookieHandler(new CookieManager())
        .build();
  }

  /** Follows the redirects to the provider, to the callback, and back to the page. */
  private void signIn(HttpClient browser, String user) throws Exception {
    provider.user = user;
    String next = "/";
    for (int hop = 0; hop < 3; hop++) {
      HttpResponse<String> response = get(browser, next);
      assertThat(response.statusCode())
          .as("%s%n%s", next, Files.readString(folder.resolve("proxy.log")))
          .isEqualTo(302);
      next = response.headers().firstValue("Location").orElseThrow();
    }
    assertThat(next).isEqualTo("/");
  }

  private HttpResponse<String> get(HttpClient browser, String address) throws Exception {
    return browser.send(
        HttpRequest.newBuilder(URI.create(site).resolve(address)).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /** The proxy's cookie stands in for a token, so the API's same-origin check must still apply. */
  private int change(HttpClient browser, String origin) throws Exception {
    return browser
        .send(
            HttpRequest.newBuilder(URI.create(site + "/api/v1/nodes/node-1"))
                .header("Sec-Fetch-Site", origin)
                .header("Content-Type", "application/json")
                .method(
                    "PATCH", HttpRequest.BodyPublishers.ofString("{\"scheduling\":\"cordoned\"}"))
                .build(),
            HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }
}
