package io.ashlar.controller.api;

import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.control.v1.GetVolumeRequest;
import io.ashlar.control.v1.ReplicaInfo;
import io.ashlar.control.v1.Snapshot;
import io.ashlar.controller.TestCluster;
import io.ashlar.controller.api.ApiClient.Answer;
import io.ashlar.controller.csi.CsiRequests;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What operators ask of a controller that has just begun: it does not know yet whether its records
 * are old ones, of which more may be done.
 */
final class ApiAfterStartTest {
  @TempDir Path folder;
  private TestCluster cluster;
  private String volume;

  @BeforeEach
  void start() throws Exception {
    cluster = new TestCluster(folder, 3, Duration.ofSeconds(10));
    volume =
        cluster
            .csi()
            .createVolume(CsiRequests.volumeNamed("pvc").build())
            .getVolume()
            .getVolumeId();
    var _ = cluster.csi().controllerPublishVolume(CsiRequests.publish(volume, "node-1"));
    cluster.node(3).cut(true);
    cluster.stopController();
    cluster.startController();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aVolumeInUseIsNeitherDeletedNorGivenAnotherCopysContent() throws Exception {
    try (ApiClient api = new ApiClient(cluster.apiSocket())) {
      assertThat(api.ask("DELETE", "/volumes/" + volume, null).status()).isEqualTo(409);
      assertThat(api.ask("PATCH", "/volumes/" + volume, "{\"promote\":\"node-2\"}").status())
          .isEqualTo(200);
      assertThat(api.get("/volumes/" + volume).body().path("copies").findValuesAsText("state"))
          .containsExactly("in-sync", "in-sync", "in-sync");
    }
    assertThat(cluster.replicaCount()).isEqualTo(3);
  }

  /** Seconds later all is known, and a snapshot stays when its volume is deleted. */
  @Test
  void theSameHoldsForAStoreThatWasRestoredJustNow() throws Exception {
    cluster.node(3).cut(false);
    String other =
        cluster
            .csi()
            .createVolume(CsiRequests.volumeNamed("other").build())
            .getVolume()
            .getVolumeId();
    try (ApiClient api = new ApiClient(cluster.apiSocket())) {
      String snapshot = "{\"name\":\"s\",\"volume\":\"other\"}";
      assertThat(api.ask("POST", "/snapshots", snapshot).status()).isEqualTo(200);
      cluster.nodes().forEach(node -> node.replicas().replaceAll((id, copy) -> withSnapshot(copy)));
      GetVolumeRequest.Builder later = GetVolumeRequest.newBuilder().setVolumeId(other);
      later.getStoreAgeBuilder().setTicks(1_000);
      assertThatThrownBy(() -> cluster.node(1).volumes().get(later.build()))
          .hasMessageContaining("from a backup");

      assertThat(api.ask("DELETE", "/volumes/" + volume, null).status()).isEqualTo(409);
      assertThat(api.ask("DELETE", "/volumes/" + other, null).status()).isEqualTo(204);
      assertThat(api.get("/snapshots/s").status()).isEqualTo(200);
    }
    assertThat(cluster.replicaCount()).isEqualTo(6);
  }

  /** Each volume has one that was taken after the backup, and has lost its name. */
  @Test
  void ofSeveralSnapshotsWithOneNameNoneIsDeletedByIt() throws Exception {
    cluster.node(3).cut(false);
    var _ = create("other");
    cluster.nodes().forEach(node -> node.replicas().replaceAll((id, copy) -> withSnapshot(copy)));
    restore();
    try (ApiClient api = new ApiClient(cluster.apiSocket())) {
      await(() -> api.get("/snapshots").body().path("items").size() == 2);
      Answer refused = api.ask("DELETE", "/snapshots/recovered-2", null);

      assertThat(refused.status()).isEqualTo(409);
      assertThat(refused.text("detail")).contains(volume + "@2");
      assertThat(api.get("/snapshots").body().path("items").size()).isEqualTo(2);
      assertThat(api.ask("DELETE", "/snapshots/" + volume + "@2", null).status()).isEqualTo(204);
      assertThat(api.get("/snapshots/recovered-2").status()).isEqualTo(200);
    }
  }

  /** A copy that may know better is away, so that the volume's record stays an old one. */
  @Test
  void snapshotsOfAVolumeThatIsNotKnownForCertainAreNotDeletedWithIt() throws Exception {
    cluster.node(3).cut(false);
    var _ = create("other");
    try (ApiClient api = new ApiClient(cluster.apiSocket())) {
      String snapshot = "{\"name\":\"s\",\"volume\":\"other\"}";
      assertThat(api.ask("POST", "/snapshots", snapshot).status()).isEqualTo(200);
      cluster.nodes().forEach(node -> node.replicas().replaceAll((id, copy) -> withSnapshot(copy)));
      cluster.node(3).cut(true);
      restore();

      Answer refused = api.ask("DELETE", "/volumes/other", null);
      assertThat(api.get("/snapshots/s").status()).isEqualTo(200);
      assertThat(refused.status()).isEqualTo(409);
      assertThat(refused.text("detail")).contains("promote");
      String promote = "{\"promote\":\"node-2\"}";
      assertThat(api.ask("PATCH", "/volumes/other", promote).status()).isEqualTo(200);
      assertThat(api.ask("DELETE", "/volumes/other", null).status()).isEqualTo(204);
      assertThat(api.get("/snapshots/s").status()).isEqualTo(200);
    }
  }

  private String create(String name) {
    return cluster
        .csi()
        .createVolume(CsiRequests.volumeNamed(name).build())
        .getVolume()
        .getVolumeId();
  }

  /** Somebody has heard of a store that is older than ours. */
  private void restore() {
    GetVolumeRequest.Builder later = GetVolumeRequest.newBuilder().setVolumeId(volume);
    later.getStoreAgeBuilder().setTicks(1_000);
    assertThatThrownBy(() -> cluster.node(1).volumes().get(later.build()))
        .hasMessageContaining("from a backup");
  }

  /** The first number was of nobody: the volume had no coordinator when it was asked for. */
  private static ReplicaInfo withSnapshot(ReplicaInfo copy) {
    return copy.toBuilder().addSnapshots(Snapshot.newBuilder().setNumber(2).setVersion(2)).build();
  }
}
