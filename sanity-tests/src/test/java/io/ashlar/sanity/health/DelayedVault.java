package io.ashlar.sanity.health;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** A mock of Vault's transit engine that responds late, on the controller's own loopback. */
record DelayedVault(Process process) implements AutoCloseable {
  static DelayedVault start(DevCluster cluster, int delaySeconds) throws IOException {
    List<String> java =
        List.of(
            System.getProperty("java.home") + "/bin/java",
            "-cp",
            System.getProperty("java.class.path"),
            DelayedVault.class.getName(),
            Integer.toString(delaySeconds));
    Process process =
        new ProcessBuilder(cluster.execCommand("controller", java))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    assertThat(process.inputReader().readLine()).isEqualTo("listening");
    return new DelayedVault(process);
  }

  /** Ends the delay. */
  void recover() throws IOException {
    process.getOutputStream().write('\n');
    process.getOutputStream().flush();
  }

  @Override
  public void close() throws IOException {
    process.getOutputStream().close();
    process.onExit().orTimeout(1, TimeUnit.MINUTES).join();
  }

  /** Serves until its input ends. */
  public static void main(String[] args) throws IOException {
    CountDownLatch recovered = new CountDownLatch(1);
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 8200), 0);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.createContext(
        "/v1/transit",
        exchange -> {
          var _ =
              Uninterruptibles.awaitUninterruptibly(
                  recovered, Long.parseLong(args[0]), TimeUnit.SECONDS);
          respond(exchange);
        });
    server.start();
    System.out.println("listening");
    while (System.in.read() >= 0) {
      recovered.countDown();
    }
    server.stop(0);
  }

  /** Encrypts by adding a prefix to the request's only value, and decrypts by removing it. */
  private static void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      String key =
          new String(exchange.getRequestBody().readAllBytes(), UTF_8)
              .split("\"")[3].replace("vault:v1:", "");
      byte[] body =
          "{\"data\":{\"plaintext\":\"%s\",\"ciphertext\":\"vault:v1:%s\"}}"
              .formatted(key, key)
              .getBytes(UTF_8);
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
