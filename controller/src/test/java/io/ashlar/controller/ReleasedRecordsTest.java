package io.ashlar.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.controller.kubernetes.KubernetesClients;
import io.ashlar.controller.nodes.ClusterIdentity;
import io.ashlar.controller.state.ControllerRecord;
import io.ashlar.controller.state.FormatState;
import io.ashlar.controller.state.Grave;
import io.ashlar.controller.state.NodeRecord;
import io.ashlar.controller.state.RecordCodec;
import io.ashlar.controller.state.Scheduling;
import io.ashlar.controller.state.StoreAge;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.controller.store.ClusterStore;
import io.ashlar.controller.store.ClusterStore.Collection;
import io.ashlar.controller.store.embedded.EmbeddedStore;
import io.ashlar.controller.store.kubernetes.KubernetesStore;
import io.ashlar.model.Compression;
import io.ashlar.model.FailureMode;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaState;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every record that the release stored is understood, and rewritten as the release can read it. */
final class ReleasedRecordsTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  @Test
  void sqliteFile(@TempDir Path work) throws Exception {
    try (EmbeddedStore store =
        new EmbeddedStore(Files.write(work.resolve("cluster.db"), ReleaseFixtures.database()))) {
      assertCommonRecords(store);
      assertThat(keys(store, Collection.CLUSTER)).containsExactly("age", "authority", "cluster");
      assertThat(read(store, Collection.CLUSTER, "authority", StoredTrust.class).certificate())
          .startsWith("-----BEGIN CERTIFICATE");
    }
  }

  @Test
  void customResources() throws Exception {
    HttpServer server = replayListResponses();
    ConfigBuilder config =
        new ConfigBuilder(Config.empty())
            .withMasterUrl("http://127.0.0.1:" + server.getAddress().getPort());
    try (KubernetesClient client = KubernetesClients.open(config.build());
        KubernetesStore store = new KubernetesStore(client)) {
      assertCommonRecords(store);
      assertThat(keys(store, Collection.CLUSTER)).containsExactly("age", "cluster");
      assertThat(readAll(store, Collection.CONTROLLERS, ControllerRecord.class))
          .extracting(ControllerRecord::address)
          .containsExactly("10.77.0.100:7431");
    } finally {
      server.stop(0);
    }
  }

  private static HttpServer replayListResponses() throws IOException {
    String prefix = "/apis/ashlar.io/v1alpha1/";
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        prefix,
        exchange -> {
          try (exchange) {
            byte[] body =
                ReleaseFixtures.customResources(
                    exchange.getRequestURI().getPath().substring(prefix.length()));
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
          }
        });
    server.start();
    return server;
  }

  private static void assertCommonRecords(ClusterStore store) throws Exception {
    assertVolumes(
        readAll(store, Collection.VOLUMES, VolumeRecord.class).stream()
            .collect(Collectors.toMap(volume -> volume.spec().name(), volume -> volume)));
    assertThat(readAll(store, Collection.NODES, NodeRecord.class))
        .extracting(NodeRecord::scheduling)
        .containsExactly(Scheduling.ACTIVE, Scheduling.CORDONED);
    assertThat(readAll(store, Collection.GRAVES, Grave.class))
        .extracting(Grave::node)
        .containsExactly(new NodeId("node2"));
    assertThat(read(store, Collection.CLUSTER, "age", StoreAge.class).ticks()).isPositive();
    Class<?> identity = Class.forName(ClusterIdentity.class.getName() + "$Named");
    assertThat(read(store, Collection.CLUSTER, "cluster", identity))
        .hasFieldOrPropertyWithValue("settled", true);
  }

  private static void assertVolumes(Map<String, VolumeRecord> volumes) {
    assertThat(volumes)
        .containsOnlyKeys(
            "attached",
            "plain",
            "lz4",
            "zstd",
            "encrypted",
            "encrypted-zstd",
            "wide",
            "clone",
            "encrypted-clone",
            "ext4",
            "rolled-back",
            "orphan");
    volumes.forEach(
        (name, volume) ->
            assertThat(volume.key().isPresent())
                .as("%s has a key", name)
                .isEqualTo(name.startsWith("encrypted")));
    VolumeRecord attached = volumes.get("attached");
    assertThat(attached.attachedTo(new NodeId("node1"))).isTrue();
    assertThat(attached.spec().failureMode()).isEqualTo(FailureMode.ALWAYSON);
    assertThat(attached.replicas())
        .extracting(Member::state)
        .containsExactlyInAnyOrder(ReplicaState.IN_SYNC, ReplicaState.OUTDATED);
    assertThat(volumes.get("zstd").spec().compression()).isEqualTo(Compression.ZSTD);
    assertThat(volumes.get("wide").spec().sizeBytes()).isEqualTo((4L << 30) + (16 << 20));
    assertThat(volumes.get("plain").snapshots().numbered(1).map(VolumeSnapshot::name))
        .contains("plain-1");
    assertThat(volumes.get("lz4").snapshots().numbered(2).orElseThrow().isOfGroup()).isTrue();
    assertThat(volumes.get("encrypted-clone").source().orElseThrow().origins()).hasSize(1);
    assertThat(volumes.get("ext4").format()).isEqualTo(FormatState.FORMATTED);
    assertThat(volumes.get("rolled-back").membership().rollback()).isEqualTo(1);
    assertThat(volumes.get("orphan").snapshots().sourceDeleted()).isTrue();
  }

  private static List<String> keys(ClusterStore store, Collection collection) {
    return store.list(collection).entries().stream().map(ClusterStore.Entry::key).toList();
  }

  private static <T> List<T> readAll(ClusterStore store, Collection collection, Class<T> type)
      throws IOException {
    List<T> records = new ArrayList<>();
    for (ClusterStore.Entry entry : store.list(collection).entries()) {
      records.add(roundTrip(entry, type));
    }
    return records;
  }

  private static <T> T read(ClusterStore store, Collection collection, String key, Class<T> type)
      throws IOException {
    return roundTrip(
        store.list(collection).entries().stream()
            .filter(entry -> entry.key().equals(key))
            .findFirst()
            .orElseThrow(),
        type);
  }

  /** The release rejects unknown fields, so an added field would break a rollback. */
  private static <T> T roundTrip(ClusterStore.Entry entry, Class<T> type) throws IOException {
    RecordCodec<T> codec = new RecordCodec<>(type);
    T record = codec.read(entry.value());
    assertThat(JSON.readTree(codec.write(record)))
        .as("%s %s, rewritten", type.getSimpleName(), entry.key())
        .isEqualTo(JSON.readTree(entry.value()));
    return record;
  }
}
