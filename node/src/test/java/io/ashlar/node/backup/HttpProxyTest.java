package io.ashlar.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

final class HttpProxyTest {
  @Test
  void theEndpointsSchemeSelectsTheVariable() {
    Map<String, String> both = Map.of("http_proxy", "plain:1", "HTTPS_PROXY", "http://secure:2/");
    assertThat(proxyOf("http://s3.example", both)).hasValue("plain:1");
    assertThat(proxyOf("https://s3.example", both)).hasValue("secure:2");
    assertThatThrownBy(
            () -> proxyOf("https://s3.example", Map.of("HTTPS_PROXY", "https://me:secret@proxy:1")))
        .hasMessageContaining("HTTPS_PROXY")
        .hasMessageNotContaining("secret");
  }

  @Test
  void anExemptEndpointIgnoresAnUnusableProxy() {
    Map<String, String> environment = Map.of("HTTPS_PROXY", "socks5://proxy", "NO_PROXY", ".lan");
    assertThat(proxyOf("https://minio.lan:9000", environment)).isEmpty();
  }

  @Test
  void anyLoginSurvivesPercentEncoding() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 1000; i++) {
      String password =
          random
              .ints(random.nextInt(12), 32, 127)
              .mapToObj(Character::toString)
              .collect(Collectors.joining());
      String url =
          "http://corp%5Cme:" + URLEncoder.encode(password, UTF_8).replace("+", "%20") + "@proxy:1";
      HttpProxy proxy =
          HttpProxy.of(URI.create("https://s3.example"), Map.of("HTTPS_PROXY", url)).orElseThrow();
      assertThat(List.of(proxy.user(), proxy.password(), proxy.toString()))
          .containsExactly("corp\\me", password, "proxy:1");
    }
  }

  @Test
  void anExemptionCoversExactlyItsDomain() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 1000; i++) {
      String domain = name(random);
      String host = name(random);
      String entry = List.of("", ".", "*.").get(random.nextInt(3)) + domain;
      Map<String, String> environment =
          Map.of("HTTPS_PROXY", "proxy", "NO_PROXY", "10.0.0.0/8, [::1],," + entry);
      assertThat(proxyOf("https://" + host, environment).isEmpty())
          .as("%s for %s", entry, host)
          .isEqualTo(host.equals(domain) || host.endsWith("." + domain));
    }
  }

  private static Optional<String> proxyOf(String url, Map<String, String> environment) {
    return HttpProxy.of(URI.create(url), environment).map(HttpProxy::toString);
  }

  private static String name(SplittableRandom random) {
    return random
        .ints(random.nextInt(1, 4), 0, 3)
        .mapToObj(List.of("a", "ba", "a-a")::get)
        .collect(Collectors.joining("."));
  }

  /** The server is both proxy and endpoint. Only a request to a proxy has an absolute URL. */
  @Test
  void requestsUseTheProxyUnlessTheHostIsExempt() throws IOException {
    List<Boolean> proxied = new CopyOnWriteArrayList<>();
    List<String> logins = new CopyOnWriteArrayList<>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          proxied.add(exchange.getRequestURI().isAbsolute());
          logins.add(String.valueOf(exchange.getRequestHeaders().getFirst("Proxy-Authorization")));
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    server.start();
    String url = "http://127.0.0.1:" + server.getAddress().getPort();
    try {
      for (String exempt : List.of("example.com", "127.0.0.1")) {
        try (SdkHttpClient client =
            UrlConnectionHttpClient.create(
                new S3Connections(
                    Authorities.ofStore("", Map.of()),
                    Map.of("HTTP_PROXY", url.replace("//", "//me:pw@"), "NO_PROXY", exempt)))) {
          SdkHttpRequest request =
              SdkHttpRequest.builder()
                  .method(SdkHttpMethod.GET)
                  .uri(URI.create(url + "/bucket"))
                  .build();
          client.prepareRequest(HttpExecuteRequest.builder().request(request).build()).call();
        }
      }
    } finally {
      server.stop(0);
    }
    assertThat(proxied).containsExactly(true, false);
    assertThat(logins).containsExactly("Basic bWU6cHc=", "null");
  }
}
