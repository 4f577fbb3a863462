package io.ashlar.controller.api;

import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.ashlar.control.v1.CertificatesGrpc;
import io.ashlar.control.v1.IssueRequest;
import io.ashlar.controller.FakeNode;
import io.ashlar.controller.TestCluster;
import io.ashlar.controller.csi.CsiRequests;
import io.ashlar.controller.platform.access.CertificateAuthority;
import io.ashlar.grpc.Channels;
import io.ashlar.tls.Pem;
import io.ashlar.tls.Tls;
import io.ashlar.tls.TlsIdentity;
import io.ashlar.tls.TlsNames;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A test cluster with mutual TLS, whose API has a user of every kind. */
final class SecuredCluster implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** The bearer token is the name, repeated. */
  enum User {
    ADMIN("admin"),
    VIEWER("viewer"),
    TENANT("tenant:shop"),
    OTHER_TENANT("tenant:bank"),
    STRANGER("tenant:empty");

    private final String role;

    User(String role) {
      this.role = role;
    }

    String token() {
      return name().repeat(8);
    }
  }

  record Response(int status, String body) {
    JsonNode json() throws IOException {
      return JSON.readTree(body);
    }

    String text(String field) throws IOException {
      return json().path(field).asText();
    }
  }

  final TestCluster cluster;
  private final HttpClient http;

  SecuredCluster(Path folder) throws Exception {
    this(folder, Optional.empty());
  }

  /** On Kubernetes, the API also has its users, and nodes use plain text. */
  SecuredCluster(Path folder, Optional<KubernetesClient> kubernetes) throws Exception {
    CertificateAuthority own = CertificateAuthority.create(Instant.now());
    TlsIdentity server = own.identity("localhost", Instant.now());
    Files.writeString(folder.resolve("tls.crt"), Pem.of(server.chain()));
    Files.writeString(folder.resolve("tls.key"), Pem.of(server.key().orElseThrow()));
    Files.writeString(folder.resolve("api-ca.crt"), Pem.of(List.of(own.certificate())));
    Path users =
        Files.write(
            folder.resolve("users"),
            Stream.of(User.values()).map(it -> it + " " + it.role + " " + it.token()).toList());
    ApiServer.Remote remote =
        new ApiServer.Remote(
            new InetSocketAddress("localhost", 0), folder, null, users, "localhost");
    cluster =
        kubernetes.isPresent()
            ? TestCluster.onKubernetes(folder, kubernetes.get(), remote)
            : TestCluster.secured(folder, remote);
    http = HttpClient.newBuilder().sslContext(trusting(own.certificate())).build();
  }

  static SSLContext trusting(X509Certificate authority) throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry("authority", authority);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  /**
   * @param request METHOD PATH, and optionally a body with single quotes
   */
  Response send(String token, String request) throws Exception {
    String[] parts = request.split(" ", 3);
    HttpResponse<String> response =
        exchange(
            HttpRequest.newBuilder(
                    URI.create(
                        "https://localhost:"
                            + cluster.controller().apiPort()
                            + "/api/v1"
                            + parts[1]))
                .header("Authorization", "Bearer " + token)
                .method(
                    parts[0],
                    parts.length == 3
                        ? HttpRequest.BodyPublishers.ofString(parts[2].replace('\'', '"'))
                        : HttpRequest.BodyPublishers.noBody())
                .build());
    return new Response(response.statusCode(), response.body());
  }

  /** The server closes a connection that idles, or whose request it refuses before the body. */
  private HttpResponse<String> exchange(HttpRequest request) throws Exception {
    for (int attempt = 1; ; attempt++) {
      try {
        return http.send(request, HttpResponse.BodyHandlers.ofString());
      } catch (IOException closed) {
        if (attempt == 3) {
          throw closed;
        }
      }
    }
  }

  /** Repeats a request that is in progress. */
  Response send(User user, String request) throws Exception {
    return complete(user.token(), request);
  }

  Response complete(String token, String request) throws Exception {
    AtomicReference<Response> last = new AtomicReference<>();
    await(() -> {
      last.set(send(token, request));
      return !last.get().body().contains("\"code\":\"in-progress\"");
    });
    return last.get();
  }

  /** Has to succeed. */
  Response admin(String request) throws Exception {
    Response response = send(User.ADMIN, request);
    assertThat(response.status()).as("%s: %s", request, response.body()).isLessThan(300);
    return response;
  }

  String joinToken(String node) throws Exception {
    return admin("POST /nodes/" + node + "/token").text("token");
  }

  Tls anonymous() throws Exception {
    return new Tls(
        TlsIdentity.stranger(Pem.certificates(admin("POST /nodes/any/token").text("authority"))));
  }

  ManagedChannel channel(Tls tls) {
    return Channels.to(
        "127.0.0.1", cluster.controller().controlPort(), Optional.of(tls), TlsNames.CONTROLLER);
  }

  /** Requests a certificate, as a daemon does. */
  Tls enrol(String node, String token, Tls caller) throws Exception {
    KeyPair keys = CertificateAuthority.newKeys();
    ManagedChannel channel = channel(caller);
    try {
      String chain =
          CertificatesGrpc.newBlockingStub(channel)
              .issue(
                  IssueRequest.newBuilder()
                      .setNodeId(node)
                      .setToken(token)
                      .setPublicKey(ByteString.copyFrom(keys.getPublic().getEncoded()))
                      .build())
              .getChain();
      return new Tls(
          new TlsIdentity(
              Optional.of(keys.getPrivate()),
              Pem.certificates(chain),
              caller.identity().authorities()));
    } finally {
      channel.shutdownNow();
    }
  }

  Tls enrol(String node) throws Exception {
    return enrol(node, joinToken(node), anonymous());
  }

  FakeNode join(String node, Tls tls) throws Exception {
    FakeNode joining = new FakeNode(node, 8, Optional.of(tls));
    joining.enableMover();
    return cluster.add(joining);
  }

  /** The id of a new volume with one replica. */
  String provision(String namespace, String claim) {
    return cluster
        .csi(Duration.ofSeconds(60))
        .createVolume(
            CsiRequests.volumeNamed("pvc-" + namespace + "-" + claim)
                .putParameters("ashlar.io/replicas", "0")
                .putParameters("ashlar.io/keep-deleted", "1h")
                .putParameters("csi.storage.k8s.io/pvc/namespace", namespace)
                .putParameters("csi.storage.k8s.io/pvc/name", claim)
                .build())
        .getVolume()
        .getVolumeId();
  }

  @Override
  public void close() {
    http.close();
    cluster.close();
  }
}
