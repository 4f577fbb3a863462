package io.ashlar.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.ashlar.backup.BackupException;
import io.ashlar.backup.ObjectStore;
import io.ashlar.control.v1.TargetAccess;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Both stores behind a proxy with a login and its own authority, all on loopback. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class CorporateNetworkTest {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final String LOGIN = Base64.getEncoder().encodeToString("me:s@fe".getBytes(UTF_8));

  private final List<Boolean> loginReachedServer = new CopyOnWriteArrayList<>();
  private final List<Socket> tunnels = new CopyOnWriteArrayList<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private HttpsServer server;
  private ServerSocket proxy;
  private String authority;
  private String endpoint;

  @BeforeEach
  void start() throws Exception {
    X509Bundle root =
        new CertificateBuilder()
            .subject("CN=proxy")
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    X509Bundle leaf =
        new CertificateBuilder().subject("CN=store").addSanIpAddress(LOOPBACK).buildIssuedBy(root);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(leaf.toKeyManagerFactory().getKeyManagers(), null, null);
    server = HttpsServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.setExecutor(Thread::startVirtualThread);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            loginReachedServer.add(exchange.getRequestHeaders().containsKey("Proxy-Authorization"));
            if (exchange.getRequestMethod().equals("PUT")) {
              ended.await(); // and never reads the upload
            }
            exchange.sendResponseHeaders(202, -1);
          } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
          }
        });
    server.start();
    authority = root.getCertificatePEM();
    endpoint = "https://127.0.0.1:" + server.getAddress().getPort();
    proxy = new ServerSocket(0, 50, LOOPBACK);
    Thread.startVirtualThread(this::acceptTunnels);
  }

  @AfterEach
  void stop() throws IOException {
    ended.countDown();
    proxy.close();
    server.stop(0);
  }

  @Test
  void theLoginReachesOnlyTheProxy() throws Exception {
    assertThat(deleteInBothStores("HTTPS_PROXY", "me:s%40fe@")).containsExactly("done", "done");
    assertThat(tunnels).hasSize(2);
    assertThat(loginReachedServer).containsExactly(false, false);
  }

  @Test
  void aWrongLoginIsNamed() throws Exception {
    assertThat(deleteInBothStores("HTTPS_PROXY", "me:wrong@"))
        .hasSize(2)
        .allSatisfy(it -> assertThat(it).contains("PERMANENT", "wants a Basic login"));
  }

  @Test
  void httpsDoesNotUseTheProxyForHttp() throws Exception {
    assertThat(deleteInBothStores("HTTP_PROXY", "")).containsExactly("done", "done");
    assertThat(tunnels).isEmpty();
  }

  @Test
  void anIdentityProviderMayHaveAPublicOrTheTargetsAuthority() {
    int publicOnes = count(Authorities.ofStore("", Map.of()));
    assertThat(count(Authorities.ofStore(authority, Map.of()))).isOne();
    assertThat(count(Authorities.ofIdentityProvider(authority, Map.of())))
        .isEqualTo(publicOnes + 1);
  }

  private static int count(Authorities authorities) {
    return ((X509TrustManager) authorities.trustManagers()[0]).getAcceptedIssuers().length;
  }

  @Test
  void anUploadThatTheServerStopsReadingEnds() {
    try (ObjectStore store =
        new S3Store(s3(endpoint), Map.of("ASHLAR_PROXY_CA", authority), Duration.ofSeconds(1))) {
      assertThatThrownBy(() -> store.put("key", ByteBuffer.allocate(16 << 20)))
          .isInstanceOfSatisfying(
              BackupException.class,
              failed -> assertThat(failed.kind()).isEqualTo(BackupException.Kind.TRANSIENT));
    }
  }

  /** In another JVM, because the JDK reads its settings for tunnels only once. */
  private List<String> deleteInBothStores(String variable, String login) throws Exception {
    ProcessBuilder child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djdk.http.auth.tunneling.disabledSchemes=",
                "-cp",
                System.getProperty("java.class.path"),
                Client.class.getName(),
                endpoint)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    child.environment().clear();
    child.environment().put("ASHLAR_PROXY_CA", authority);
    child.environment().put(variable, "http://" + login + "127.0.0.1:" + proxy.getLocalPort());
    Process process = child.start();
    try (InputStream output = process.getInputStream()) {
      return new String(output.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.startsWith("result: "))
          .map(line -> line.substring("result: ".length()))
          .toList();
    } finally {
      process.destroy();
    }
  }

  private static TargetAccess s3(String endpoint) {
    return TargetAccess.newBuilder()
        .setUrl("s3://bucket")
        .setEndpoint(endpoint)
        .setRegion("us-east-1")
        .setAccessKeyId("test")
        .setSecretAccessKey("test-secret")
        .build();
  }

  static final class Client {
    private Client() {}

    public static void main(String[] args) {
      TargetAccess azure =
          TargetAccess.newBuilder()
              .setUrl("azure://container")
              .setEndpoint(args[0] + "/account")
              .setAzureAccount("account")
              .setAzureKey("dGVzdA==")
              .build();
      for (ObjectStore store : List.of(S3Store.open(s3(args[0])), AzureStore.open(azure))) {
        try {
          store.delete("key");
          System.out.println("result: done");
        } catch (BackupException failed) {
          System.out.println("result: " + failed.kind() + " " + failed.getMessage());
        }
      }
      System.exit(0);
    }
  }

  private void acceptTunnels() {
    try {
      while (true) {
        Socket client = proxy.accept();
        Thread.startVirtualThread(() -> tunnel(client));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  /** Every tunnel leads to the test's server. */
  private void tunnel(Socket client) {
    try (client) {
      StringBuilder head = new StringBuilder();
      while (head.indexOf("\r\n\r\n") < 0) {
        int next = client.getInputStream().read();
        if (next < 0) {
          return;
        }
        head.append((char) next);
      }
      if (head.indexOf("Basic " + LOGIN) < 0) {
        reply(
            client,
            "407 Login\r\n"
                + "Proxy-Authenticate: Basic realm=\"x\"\r\n"
                + "Content-Length: 0\r\n"
                + "Connection: close");
        return;
      }
      tunnels.add(client);
      try (Socket upstream = new Socket(LOOPBACK, server.getAddress().getPort())) {
        reply(client, "200 OK");
        Thread.startVirtualThread(() -> copy(upstream, client));
        copy(client, upstream);
      }
    } catch (IOException closed) {
      // The client sees that.
    }
  }

  private static void reply(Socket client, String head) throws IOException {
    client.getOutputStream().write(("HTTP/1.1 " + head + "\r\n\r\n").getBytes(UTF_8));
  }

  private static void copy(Socket from, Socket to) {
    try {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException closed) {
      // The other side has ended.
    }
  }
}
