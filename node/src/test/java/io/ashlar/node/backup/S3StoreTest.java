package io.ashlar.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.backup.BackupException;
import io.ashlar.backup.Meter;
import io.ashlar.backup.ObjectStore;
import io.ashlar.backup.Repository;
import io.ashlar.control.v1.TargetAccess;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against a scripted server on loopback, with static credentials. */
final class S3StoreTest {
  private HttpServer server;
  private ObjectStore store;
  private volatile HttpHandler handler;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
    server.createContext("/", exchange -> handler.handle(exchange));
    server.start();
    store =
        S3Store.open(
            TargetAccess.newBuilder()
                .setUrl("s3://bucket/prefix")
                .setEndpoint("http://127.0.0.1:" + server.getAddress().getPort())
                .setRegion("us-east-1")
                .setAccessKeyId("test")
                .setSecretAccessKey("test-secret")
                .build());
  }

  @AfterEach
  void stop() {
    store.close();
    server.stop(0);
  }

  private static void respond(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.getRequestBody().readAllBytes();
      byte[] bytes = body.getBytes(UTF_8);
      exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  private void refuse(int status, String code, String message) {
    String body = "<Error><Code>%s</Code><Message>%s</Message></Error>".formatted(code, message);
    handler = exchange -> respond(exchange, status, body);
  }

  @Test
  void anUploadCarriesTheMd5OfExactlyItsBytes() {
    List<String> seen = new CopyOnWriteArrayList<>();
    handler =
        exchange -> {
          seen.add(exchange.getRequestHeaders().getFirst("Content-MD5"));
          seen.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
          respond(exchange, 200, "");
        };
    ByteBuffer content = ByteBuffer.allocateDirect(7).put("..abc..".getBytes(UTF_8));
    store.put("key", content.position(2).limit(5));
    assertThat(seen).containsExactly("kAFQmDzST7DWlj99KOF/cg==", "abc"); // RFC 1321's example
    assertThat(content.position()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({
    "400, InvalidRequest, PERMANENT, bucket",
    "403, AccessDenied, PERMANENT, credentials",
    "403, InvalidObjectState, PERMANENT, lifecycle rule",
    "400, XMinioAdminBucketQuotaExceeded, PERMANENT, delete backups",
    "400, BadDigest, TRANSIENT, HTTP 400",
    "501, NotImplemented, TRANSIENT, HTTP 501"
  })
  void everyRequestReportsTheServersMessage(
      int status, String code, BackupException.Kind kind, String advice) {
    refuse(status, code, "100% of\n the reason");
    List<Runnable> requests =
        List.of(
            () -> store.put("key", ByteBuffer.allocate(1)),
            () -> store.get("key", InputStream::read),
            () -> store.list("key", _ -> {}),
            () -> store.delete("key"));
    for (Runnable request : requests) {
      assertThatExceptionOfType(BackupException.class)
          .isThrownBy(request::run)
          .withMessageContainingAll("s3://bucket/prefix/key", code, "100% of the reason", advice)
          .matches(failed -> failed.kind() == kind);
    }
  }

  @Test
  void aLongMessageOrAProxysPageStaysShort() {
    refuse(403, "AccessDenied", "x".repeat(10_000));
    assertThatExceptionOfType(BackupException.class)
        .isThrownBy(() -> store.delete("key"))
        .matches(failed -> failed.getMessage().length() < 400);
    handler = exchange -> respond(exchange, 403, "<html>Forbidden");
    assertThatExceptionOfType(BackupException.class)
        .isThrownBy(() -> store.delete("key"))
        .withMessageContaining("HTTP 403")
        .withMessageNotContaining("null");
  }

  @Test
  void onlyAnOutageDuringTheDamageScanFailsTheJob() {
    handler = exchange -> respond(exchange, 200, "{\"format\":1}");
    Repository repository = Repository.open(store);
    refuse(403, "InvalidObjectState", "archived");
    assertThat(DataMover.findDamaged(repository, "vol-1", new Meter(0))).isEmpty();
    refuse(501, "NotImplemented", "later");
    assertThatExceptionOfType(BackupException.class)
        .isThrownBy(() -> DataMover.findDamaged(repository, "vol-1", new Meter(0)));
  }

  @Test
  void aListingHasSizesAndStorageClasses() {
    handler =
        exchange ->
            respond(
                exchange,
                200,
                "<ListBucketResult><Contents><Key>prefix/key</Key><Size>7</Size><StorageClass>DEEP_ARCHIVE</StorageClass>"
                    + "<LastModified>2026-01-01T00:00:00Z</LastModified></Contents>"
                    + "</ListBucketResult>");
    List<ObjectStore.Listed> listed = new ArrayList<>();
    store.list("", listed::add);
    assertThat(listed).singleElement().matches(it -> it.bytes() == 7 && it.archived());
  }
}
