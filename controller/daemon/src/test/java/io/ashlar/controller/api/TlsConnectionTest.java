package io.ashlar.controller.api;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.platform.access.CertificateAuthority;
import io.ashlar.guard.Newcomers;
import io.ashlar.http.GuardedHttp;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class TlsConnectionTest {
  private static final Duration IDLE_LIMIT = Duration.ofNanos(Newcomers.PATIENCE_NANOS);
  private static final int REQUESTS = 7;

  @Test
  @Tag("slow")
  void aConnectionInUseStaysOpenAndASilentOneDoesNot() throws Exception {
    SslContextFactory.Server tls = new SslContextFactory.Server();
    tls.setKeyStore(ServerIdentity.issue(CertificateAuthority.create(Instant.now()), "localhost"));
    tls.setKeyStorePassword(ServerIdentity.PASSWORD);
    tls.setTrustStore(tls.getKeyStore()); // the client shares this context
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (GuardedHttp http =
            GuardedHttp.on(
                new InetSocketAddress(loopback, 0),
                tls,
                config -> config.routes.get("/", exchange -> exchange.result("done")));
        Socket silent = new Socket(loopback, http.port());
        Socket used = tls.getSslContext().getSocketFactory().createSocket(loopback, http.port())) {
      for (int i = 1; i <= REQUESTS; i++) {
        Thread.sleep(IDLE_LIMIT.dividedBy(5));
        String connection = i < REQUESTS ? "keep-alive" : "close";
        used.getOutputStream()
            .write(
                ("GET / HTTP/1.1\r\nHost: localhost\r\nConnection: " + connection + "\r\n\r\n")
                    .getBytes(US_ASCII));
      }

      assertThat(new String(used.getInputStream().readAllBytes(), US_ASCII).lines())
          .filteredOn(it -> it.contains("200 OK"))
          .hasSize(REQUESTS);
      silent.setSoTimeout((int) IDLE_LIMIT.toMillis());
      assertThat(silent.getInputStream().readAllBytes()).asString(US_ASCII).doesNotContain("HTTP");
    }
  }
}
