package io.ashlar.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.guard.Newcomers;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class GuardedHttpTest {
  @Test
  @Tag("slow")
  void aRequestOnAnOldConnectionGetsTheWholeTime() throws Exception {
    Duration most = Duration.ofNanos(Newcomers.PATIENCE_NANOS * 6 / 10);
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (GuardedHttp http =
            GuardedHttp.on(
                new InetSocketAddress(loopback, 0),
                config ->
                    config.routes.get(
                        "/",
                        exchange -> {
                          GuardedHttp.renew(exchange);
                          Thread.sleep(most);
                          exchange.result("done");
                        }));
        Socket client = new Socket(loopback, http.port())) {
      Thread.sleep(most);
      client.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      assertThat(client.getInputStream()).asString(StandardCharsets.UTF_8).endsWith("done");
    }
  }

  @Test
  @Tag("slow")
  void aSuspendedRequestMayTakeLongerThanTheLimit() throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (GuardedHttp http =
            GuardedHttp.on(
                new InetSocketAddress(loopback, 0),
                config ->
                    config.routes.get(
                        "/",
                        exchange -> {
                          GuardedHttp.suspend(exchange);
                          Thread.sleep(Duration.ofNanos(Newcomers.PATIENCE_NANOS).plusSeconds(2));
                          GuardedHttp.renew(exchange);
                          exchange.result("done");
                        }));
        Socket client = new Socket(loopback, http.port())) {
      client.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      assertThat(client.getInputStream()).asString(StandardCharsets.UTF_8).endsWith("done");
    }
  }
}
