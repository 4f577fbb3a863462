package io.ashlar.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.backup.BackupException;
import io.ashlar.backup.Meter;
import io.ashlar.backup.ObjectStore;
import io.ashlar.backup.Repository;
import io.ashlar.control.v1.TargetAccess;
import io.ashlar.progress.Dependencies;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Against a scripted server on loopback, with static credentials. */
final class S3StoreTest {
  private HttpServer server;
  private ObjectStore store;
  private TargetAccess target;
  private volatile HttpHandler handler;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
    server.createContext("/", exchange -> handler.handle(exchange));
    server.start();
    target =
        TargetAccess.newBuilder()
            .setUrl("s3://bucket/prefix")
            .setEndpoint("http://127.0.0.1:" + server.getAddress().getPort())
            .setRegion("us-east-1")
            .setAccessKeyId("test")
            .setSecretAccessKey("test-secret")
            .build();
    store = S3Store.open(target);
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
    "400, RequestRateLimitExceeded, TRANSIENT, HTTP 400",
    "400, ExpiredToken, PERMANENT, have expired",
    "403, SignatureDoesNotMatch, PERMANENT, AWS_SECRET_ACCESS_KEY",
    "404, NoSuchBucket, PERMANENT, create the bucket",
    "400, AuthorizationHeaderMalformed, PERMANENT, region to",
    "400, KMS.NotFoundException, PERMANENT, kmsKeyId",
    "403, RetentionPolicyNotMet, PERMANENT, retention has passed",
    "409, ObjectLockedByBucketPolicy, PERMANENT, retention has passed",
    "507, XMinioStorageFull, TRANSIENT, free space",
    "501, NotImplemented, PERMANENT, lacks this feature"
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
  void compatibleStoresGetTheirOwnAdvice() {
    refuse(404, "NoSuchKey", "The specified key does not exist.");
    assertThatThrownBy(() -> store.list("", _ -> {}))
        .hasMessageContaining("remove the bucket's name");
    refuse(403, "AccessDenied", "Cannot upload files, storage cap exceeded.");
    assertThatThrownBy(() -> store.delete("key")).hasMessageContaining("raise the account's cap");
  }

  @Test
  void anUnusableProxyIsNamed() {
    try (ObjectStore proxied =
        new S3Store(target, Map.of("HTTP_PROXY", "socks5://proxy"), Duration.ofMinutes(1))) {
      assertThatExceptionOfType(BackupException.class)
          .isThrownBy(() -> proxied.delete("key"))
          .withMessageContaining("HTTP_PROXY")
          .matches(failed -> failed.kind() == BackupException.Kind.PERMANENT);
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
    refuse(409, "OperationAborted", "later");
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

  @Test
  void aStoppedServerIsNamedAsTheCause() {
    server.stop(0);
    assertThatThrownBy(() -> store.delete("key")).hasMessageContaining("the node cannot connect");
  }

  @Test
  void intelligentTieringIsProbedOnceForEachReadableSection() {
    String listing =
        Stream.of("0/a.1", "0/a.2", "0/b.1", "1/a.1", "1/a.2", "1/b.1", "1/c.1")
            .map(
                ("<Contents><Key>prefix/%s</Key><Size>4000000</Size>"
                        + "<StorageClass>INTELLIGENT_TIERING</StorageClass>"
                        + "<LastModified>2020-01-01T00:00:00Z</LastModified></Contents>")
                    ::formatted)
            .collect(Collectors.joining("", "<ListBucketResult>", "</ListBucketResult>"));
    List<String> probed = new CopyOnWriteArrayList<>();
    handler =
        exchange -> {
          boolean head = exchange.getRequestMethod().equals("HEAD");
          if (head) {
            probed.add(exchange.getRequestURI().getPath().replace("/bucket/prefix/", ""));
            if (probed.getLast().matches("1/[ab].*")) {
              exchange.getResponseHeaders().add("x-amz-archive-status", "ARCHIVE_ACCESS");
            }
          }
          respond(exchange, 200, head ? "" : listing);
        };
    List<ObjectStore.Listed> listed = new ArrayList<>();
    store.list("", listed::add);
    assertThat(listed)
        .hasSize(7)
        .filteredOn(ObjectStore.Listed::archived)
        .extracting(ObjectStore.Listed::key)
        .containsExactly("1/a.1", "1/b.1");
    assertThat(probed).containsExactly("0/a.1", "1/a.1", "1/b.1", "1/c.1");
  }

  @Test
  void aJobOutlastsItsCredentialsButTakesNoneOfAnotherLocation() throws Exception {
    AtomicInteger uploads = new AtomicInteger();
    handler =
        exchange -> {
          if (("token-" + uploads)
              .equals(exchange.getRequestHeaders().getFirst("x-amz-security-token"))) {
            uploads.incrementAndGet();
            respond(exchange, 200, "");
          } else {
            respond(exchange, 400, "<Error><Code>ExpiredToken</Code></Error>");
          }
        };
    JobCredentials credentials = new JobCredentials(target);
    Job job =
        new Job(
            "job",
            new Meter(0),
            credentials,
            () -> {
              try (ObjectStore renewing =
                  new ObservedTarget(credentials, new Dependencies(System::nanoTime), () -> {})) {
                for (int pack = 0; pack < 7; pack++) {
                  renewing.put("key", ByteBuffer.allocate(1));
                }
              }
              return Job.Outcome.done(Optional.empty(), Map.of());
            });
    Thread runner = Thread.ofPlatform().start(job);
    while (!runner.join(Duration.ofMillis(5))) {
      if (job.poll().getWantsCredentials()) {
        job.renew(
            target.toBuilder()
                .setSessionToken("token-" + uploads)
                .setUrl(uploads.get() < 6 ? target.getUrl() : "s3://other")
                .build());
      }
    }
    assertThat(uploads).hasValue(6);
    assertThat(job.poll().getMessage()).contains("have expired");
  }
}
