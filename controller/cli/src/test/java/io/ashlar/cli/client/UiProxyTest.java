package io.ashlar.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cli.support.CannedServer;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UiProxyTest {
  @TempDir private Path folder;
  private CannedServer controller;
  private Connection connection;
  private UiProxy proxy;
  private String authorization;

  @BeforeEach
  void start() throws Exception {
    Path socket = folder.resolve("s");
    controller = new CannedServer(socket, "200 {}");
    connection = new DirectConnection("test", Optional.empty(), Http.unix(socket));
    proxy = new UiProxy(connection, 0);
    authorization = "Authorization: Bearer " + proxy.url().replaceFirst(".*=", "");
  }

  @AfterEach
  void stop() throws Exception {
    proxy.close();
    connection.close();
    controller.close();
  }

  private String status(String path, String... headers) throws Exception {
    try (Socket socket =
        new Socket(InetAddress.ofLiteral("127.0.0.1"), URI.create(proxy.url()).getPort())) {
      socket
          .getOutputStream()
          .write(
              ("GET " + path + " HTTP/1.0\r\n" + String.join("\r\n", headers) + "\r\n\r\n")
                  .getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
          .substring(9, 12);
    }
  }

  @Test
  void forwardsFilesAndAuthenticatedRequests() throws Exception {
    assertThat(status("/app.js", "Host: localhost")).isEqualTo("200");
    assertThat(
            status(
                "/api/v1/io?volume=a%2Fb",
                "Host: localhost:1", "Origin: http://localhost:1", authorization))
        .isEqualTo("200");
    assertThat(controller.requests())
        .containsExactly("GET /app.js HTTP/1.1", "GET /api/v1/io?volume=a%2Fb HTTP/1.1");
  }

  @Test
  void forwardsNothingElse() throws Exception {
    assertThat(status("/api/v1/nodes", "Host: localhost")).isEqualTo("401");
    assertThat(status("/api/v1/nodes", "Host: localhost", authorization + "0")).isEqualTo("401");
    assertThat(status("/api/v1/nodes", "Host: other.invalid", authorization)).isEqualTo("403");
    assertThat(
            status("/api/v1/nodes", "Host: localhost", "Origin: http://localhost:2", authorization))
        .isEqualTo("403");
    for (String path :
        List.of(
            "/..", "/api/v1/../x", "/api/v1/%2e%2e/x", "/api/v1/%252e%252e/x", "/api/v1/session")) {
      assertThat(status(path, "Host: localhost", authorization)).as(path).isEqualTo("404");
    }
    assertThat(controller.requests()).isEmpty();
  }
}
