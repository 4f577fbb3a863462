package io.ashlar.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.ashlar.backup.BackupException;
import io.ashlar.backup.ObjectStore;
import io.ashlar.control.v1.TargetAccess;
import io.ashlar.tls.Pem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against scripted servers on loopback, with made-up credentials. */
final class AzureStoreTest {
  private static final String TOKEN = "sv=2021-12-02&sp=rwdl&sig=private";

  private final List<HttpServer> servers = new ArrayList<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(it -> it.stop(0));
  }

  /** Returns the address of a server that gives every request this response. */
  private String serve(HttpServer server, int status, String code, String body) throws IOException {
    servers.add(server);
    server.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            requests.add(
                "%s %s %s"
                    .formatted(
                        exchange.getRequestURI(),
                        exchange.getRequestHeaders().getFirst("Authorization"),
                        new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
            exchange.getResponseHeaders().add("x-ms-error-code", code);
            exchange.getResponseHeaders().add("Content-Type", "application/xml");
            exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
            exchange.getResponseBody().write(body.getBytes(UTF_8));
          }
        });
    server.start();
    return (server instanceof HttpsServer ? "https" : "http")
        + "://127.0.0.1:"
        + server.getAddress().getPort();
  }

  private static TargetAccess.Builder target(String address) {
    return TargetAccess.newBuilder().setUrl("azure://backups").setEndpoint(address + "/account");
  }

  private ObjectStore store(String token, int status, String code, String body) throws IOException {
    return AzureStore.open(
        target(serve(HttpServer.create(), status, code, body)).setAzureSasToken(token).build());
  }

  @ParameterizedTest
  @CsvSource({
    "se=2020-01-02T03%3A04%3A05Z, 403, AuthenticationFailed, expired at 2020-01-02T03:04:05Z",
    "st=2999-01-01, 403, AuthenticationFailed, valid only from 2999",
    "sr=c, 403, AuthorizationPermissionMismatch, delete and list",
    "sr=c, 403, KeyBasedAuthenticationNotPermitted, forbids shared keys",
    "sr=c, 404, ContainerNotFound, create the container",
    "sr=c, 409, SnapshotsPresent, has snapshots"
  })
  void aRefusalNamesItsCause(String field, int status, String code, String advice) {
    assertThatThrownBy(() -> store(TOKEN + "&" + field, status, code, "").delete("key"))
        .hasMessageContaining(advice)
        .hasMessageNotContaining("private")
        .hasFieldOrPropertyWithValue("kind", BackupException.Kind.PERMANENT);
  }

  @Test
  void aSasUrlIsReducedToItsToken() throws IOException {
    store("https://account.example/backups?" + TOKEN, 202, "", "").delete("key");
    assertThat(requests)
        .singleElement()
        .asString()
        .contains(TOKEN.split("&"))
        .doesNotContain("example");
    assertThatThrownBy(() -> store("sv=2021-12-02", 202, "", ""))
        .hasMessageContaining("no signature");
  }

  @Test
  void aListingOmitsDirectoriesButNoTruncatedObject() throws IOException {
    String blob =
        "<Blob><Name>%s</Name><Properties><Content-Length>0</Content-Length>"
            + "<Last-Modified>Mon, 01 Jan 2024 00:00:00 GMT</Last-Modified></Properties>%s</Blob>";
    List<String> keys = new ArrayList<>();
    store(
            TOKEN,
            200,
            "",
            "<EnumerationResults><Blobs>%s%s</Blobs></EnumerationResults>"
                .formatted(
                    blob.formatted(
                        "data/0", "<Metadata><hdi_isfolder>true</hdi_isfolder></Metadata>"),
                    blob.formatted("data/0/pack", "")))
        .list("data/", it -> keys.add(it.key()));
    assertThat(keys).containsExactly("data/0/pack");
    assertThat(requests.getFirst()).contains("include=metadata");
  }

  @Test
  void aWorkloadIdentityIsExchangedOnceForABearerToken(@TempDir Path folder) throws Exception {
    TargetAccess target = tlsTarget(folder).setWorkloadIdentity(true).build();
    assertThatThrownBy(() -> new AzureStore(target, Map.of()))
        .hasMessageContaining("no workload identity");
    Map<String, String> accepted =
        identity(folder, 200, "{\"access_token\":\"issued\",\"expires_in\":3600}");
    ObjectStore store = new AzureStore(target, accepted);
    store.delete("one");
    store.delete("two");
    assertThat(requests).hasSize(3);
    assertThat(requests.getFirst())
        .contains("/tenant/oauth2/v2.0/token", "client_id=client", "client_assertion=projected");
    assertThat(requests.getLast()).contains("Bearer issued");

    ObjectStore refused =
        new AzureStore(
            target, identity(folder, 400, "{\"error_description\":\"No matching record\"}"));
    assertThatThrownBy(() -> refused.list("", _ -> {}))
        .hasMessageContainingAll("No matching record", "federated credential");
    assertThatThrownBy(
            () -> new AzureStore(target.toBuilder().clearCa().build(), accepted).delete("key"))
        .hasMessageContaining("--endpoint-ca");
  }

  private Map<String, String> identity(Path folder, int status, String response)
      throws IOException {
    return Map.of(
        "AZURE_AUTHORITY_HOST",
        serve(HttpServer.create(), status, "", response) + "/",
        "AZURE_TENANT_ID",
        "tenant",
        "AZURE_CLIENT_ID",
        "client",
        "AZURE_FEDERATED_TOKEN_FILE",
        Files.writeString(folder.resolve("token"), "projected\n").toString());
  }

  private TargetAccess.Builder tlsTarget(Path folder) throws Exception {
    List<String> keytool =
        new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
    keytool.addAll(
        List.of(
            "-genkeypair -keyalg EC -dname CN=test -ext san=ip:127.0.0.1 -keystore keys -storepass secret"
                .split(" ")));
    assertThat(new ProcessBuilder(keytool).directory(folder.toFile()).start().waitFor()).isZero();
    KeyStore keys = KeyStore.getInstance(folder.resolve("keys").toFile(), "secret".toCharArray());
    KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
    managers.init(keys, "secret".toCharArray());
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(managers.getKeyManagers(), null, null);
    HttpsServer server = HttpsServer.create();
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    return target(serve(server, 202, "", ""))
        .setCa(Pem.of(List.of((X509Certificate) keys.getCertificate("mykey"))));
  }
}
