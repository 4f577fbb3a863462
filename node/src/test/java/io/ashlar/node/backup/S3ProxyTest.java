package io.ashlar.node.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;

final class S3ProxyTest {
  @Test
  void theEndpointsSchemeSelectsTheVariable() {
    Map<String, String> both = Map.of("http_proxy", "plain:1", "HTTPS_PROXY", "http://secure:2/");
    assertThat(S3Proxy.of("http://s3.example", both).host()).isEqualTo("plain");
    assertThat(S3Proxy.of("https://s3.example", both).host()).isEqualTo("secure");
    assertThat(S3Proxy.of("", both).port()).isEqualTo(2);
    assertThatThrownBy(() -> S3Proxy.of("", Map.of("HTTPS_PROXY", "http://me:secret@proxy:1")))
        .hasMessageContaining("HTTPS_PROXY")
        .hasMessageNotContaining("secret");
  }

  @Test
  void anExemptionCoversExactlyItsDomain() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 1000; i++) {
      String domain = name(random);
      String host = name(random);
      String entry = List.of("", ".", "*.").get(random.nextInt(3)) + domain;
      Set<String> patterns =
          S3Proxy.of("", Map.of("HTTPS_PROXY", "proxy", "NO_PROXY", "10.0.0.0/8, [::1],," + entry))
              .nonProxyHosts();
      assertThat(patterns.stream().anyMatch(host::matches))
          .as("%s for %s", entry, host)
          .isEqualTo(host.equals(domain) || host.endsWith("." + domain));
    }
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
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          proxied.add(exchange.getRequestURI().isAbsolute());
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    server.start();
    String url = "http://127.0.0.1:" + server.getAddress().getPort();
    try {
      for (String exempt : List.of("example.com", "127.0.0.1")) {
        try (SdkHttpClient client =
            UrlConnectionHttpClient.builder()
                .proxyConfiguration(S3Proxy.of(url, Map.of("HTTP_PROXY", url, "NO_PROXY", exempt)))
                .build()) {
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
  }
}
