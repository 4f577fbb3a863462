package io.ashlar.controller;

import static io.ashlar.controller.csi.CsiRequests.MIB;
import static io.ashlar.controller.csi.CsiRequests.delete;
import static io.ashlar.controller.csi.CsiRequests.range;
import static io.ashlar.controller.csi.CsiRequests.volumeNamed;
import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.control.v1.GetVolumeRequest;
import io.ashlar.control.v1.Snapshot;
import io.ashlar.csi.v1.CreateSnapshotRequest;
import io.ashlar.csi.v1.CreateVolumeGroupSnapshotRequest;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.DeleteSnapshotRequest;
import io.ashlar.csi.v1.ListSnapshotsRequest;
import io.ashlar.csi.v1.Volume;
import io.ashlar.csi.v1.VolumeContentSource;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Volumes that are made from other ones: there at once, while their copies still need the source.
 */
final class ClonesTest {
  @TempDir Path folder;
  private TestCluster cluster;
  private String id;

  @BeforeEach
  void start() throws IOException {
    cluster = new TestCluster(folder, 3, Duration.ofSeconds(20));
    id = cluster.csi().createVolume(volumeNamed("pvc").build()).getVolume().getVolumeId();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static VolumeContentSource volume(String source) {
    VolumeContentSource.Builder content = VolumeContentSource.newBuilder();
    content.getVolumeBuilder().setVolumeId(source);
    return content.build();
  }

  private CreateVolumeRequest.Builder clone(String name) {
    return volumeNamed(name).setVolumeContentSource(volume(id));
  }

  private Volume create(CreateVolumeRequest.Builder request) {
    return cluster.csi().createVolume(request.build()).getVolume();
  }

  /** Of the volume's copies, hidden ones too. */
  private int snapshots() {
    return cluster
        .node(1)
        .volumes()
        .get(GetVolumeRequest.newBuilder().setVolumeId(id).build())
        .getMembership()
        .getSnapshotsCount();
  }

  private int lastSnapshot() {
    return cluster
        .node(1)
        .volumes()
        .get(GetVolumeRequest.newBuilder().setVolumeId(id).build())
        .getMembership()
        .getSnapshotsList()
        .stream()
        .mapToInt(Snapshot::getNumber)
        .max()
        .orElse(0);
  }

  @Test
  void itIsThereAtOnceAndItsSourceIsLetGoWhenNoCopyNeedsIt() throws InterruptedException {
    Volume made = create(clone("copy"));

    assertThat(made.getContentSource()).isEqualTo(volume(id));
    assertThat(create(clone("copy"))).isEqualTo(made);
    assertThat(snapshots()).isEqualTo(1);
    assertThat(
            cluster.csi().listSnapshots(ListSnapshotsRequest.getDefaultInstance()).getEntriesList())
        .as("nobody has taken one")
        .isEmpty();
    Thread.sleep(2500);
    assertThat(snapshots()).as("it is still needed").isEqualTo(1);

    cluster.nodes().forEach(FakeNode::takenOver);
    await(() -> snapshots() == 0);
    assertThat(create(clone("copy"))).isEqualTo(made);
  }

  /** Not with what it had when another volume had that name. */
  @Test
  void anotherOneOfItsNameBeginsWithWhatTheSourceHasThen() {
    Volume made = create(clone("copy"));
    int before = lastSnapshot();
    var _ = cluster.csi().deleteVolume(delete(made.getVolumeId()));

    var _ = create(clone("copy"));
    assertThat(lastSnapshot()).isGreaterThan(before);
  }

  @Test
  void aSourceInTheTrashGivesUpItsNameOnceItsClonesHaveTheirData() throws Exception {
    cluster.enableTrash();
    var _ = create(clone("copy"));
    var _ = cluster.csi().deleteVolume(delete(id));
    assertThatThrownBy(() -> create(volumeNamed("pvc")))
        .hasMessageContainingAll("ABORTED", "still copying data");

    cluster.nodes().forEach(FakeNode::takenOver);
    await(() -> catchThrowable(() -> create(volumeNamed("pvc"))) == null);
  }

  @Test
  void theSourceMayBeDeletedMeanwhile() throws InterruptedException {
    Volume made = create(clone("copy"));
    var _ = cluster.csi().deleteVolume(delete(id));

    assertThat(cluster.replicaCount()).isEqualTo(6);
    assertThatThrownBy(() -> create(volumeNamed("pvc")))
        .hasMessageContaining("ABORTED")
        .hasMessageContaining("still copying data");
    cluster.nodes().forEach(FakeNode::takenOver);
    await(() -> cluster.replicaCount() == 3);
    assertThat(create(clone("copy"))).isEqualTo(made);
    assertThat(create(volumeNamed("pvc")).getVolumeId()).isNotEqualTo(id);
  }

  @Test
  void soMayASnapshot() throws InterruptedException {
    String snapshot = snapshot("one");
    VolumeContentSource.Builder content = VolumeContentSource.newBuilder();
    content.getSnapshotBuilder().setSnapshotId(snapshot);
    Volume made = create(volumeNamed("copy").setVolumeContentSource(content));
    drop(snapshot);

    assertThat(made.getContentSource()).isEqualTo(content.build());
    assertThat(snapshots()).isEqualTo(1);
    assertThatThrownBy(() -> create(volumeNamed("late").setVolumeContentSource(content)))
        .as("nobody has it any more")
        .hasMessageContaining("NOT_FOUND");
    assertThat(snapshot("one")).as("the name is free").isNotEqualTo(snapshot);
    drop(snapshot);
    assertThat(snapshots()).isEqualTo(2);
    cluster.nodes().forEach(FakeNode::takenOver);
    await(() -> snapshots() == 1);
  }

  private String snapshot(String name) {
    return cluster
        .csi()
        .createSnapshot(
            CreateSnapshotRequest.newBuilder().setSourceVolumeId(id).setName(name).build())
        .getSnapshot()
        .getSnapshotId();
  }

  private void drop(String snapshot) {
    var _ =
        cluster
            .csi()
            .deleteSnapshot(DeleteSnapshotRequest.newBuilder().setSnapshotId(snapshot).build());
  }

  /** A copy that lacks something could give a snapshot of it to nobody. */
  @Test
  void aSnapshotOfItWaitsUntilItHasEverything() {
    id = create(clone("copy")).getVolumeId();

    assertThatThrownBy(() ->
            cluster
                .csi(Duration.ofMillis(900))
                .createSnapshot(
                    CreateSnapshotRequest.newBuilder()
                        .setSourceVolumeId(id)
                        .setName("one")
                        .build()))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("still being filled");
    cluster.nodes().forEach(FakeNode::takenOver);
    assertThat(snapshot("one")).startsWith(id);
  }

  @Test
  void whatCannotBeIsRefused() {
    assertThatThrownBy(() -> create(volumeNamed("copy").setVolumeContentSource(volume("vol-none"))))
        .hasMessageContaining("NOT_FOUND");
    assertThatThrownBy(() -> create(clone("copy").setCapacityRange(range(32 * MIB, 0))))
        .hasMessageContaining("OUT_OF_RANGE")
        .hasMessageContaining("needs at least as many");
    var _ = create(clone("copy"));
    assertThatThrownBy(() -> create(volumeNamed("copy")))
        .hasMessageContaining("ALREADY_EXISTS")
        .hasMessageContaining("differs in its source");
  }

  @Test
  void aCloneIsEncryptedLikeItsSourceUnlessItAsksNotToBe() {
    String key = Base64.getEncoder().encodeToString(new byte[32]);
    id =
        create(
                volumeNamed("secret")
                    .putParameters("ashlar.io/encryption", "true")
                    .putSecrets("encryption-key", key))
            .getVolumeId();

    assertThatThrownBy(() -> create(clone("keyless"))).hasMessageContaining("UNAUTHENTICATED");
    assertThatThrownBy(() ->
            create(
                clone("plain")
                    .putParameters("ashlar.io/encryption", "false")
                    .putSecrets("encryption-key", key)))
        .hasMessageContaining("the source is encrypted");
    String copy = create(clone("copy").putSecrets("encryption-key", key)).getVolumeId();
    assertThat(
            cluster
                .node(1)
                .volumes()
                .get(GetVolumeRequest.newBuilder().setVolumeId(copy).build())
                .getKey()
                .getText())
        .startsWith("ashlar:");
  }

  /** Each ends the deferral of a clone's hydration. */
  enum Trigger {
    SOURCE_DELETED,
    SNAPSHOT_DELETED,
    SNAPSHOT_OF_CLONE,
    GROUP_SNAPSHOT_OF_CLONE,
    NODE_LOST,
    NODE_RESTARTED
  }

  @ParameterizedTest
  @EnumSource(Trigger.class)
  void hydrationIsDeferredUntilSomethingNeedsIt(Trigger trigger) throws InterruptedException {
    String snapshot = snapshot("one");
    VolumeContentSource.Builder content = VolumeContentSource.newBuilder();
    content.getSnapshotBuilder().setSnapshotId(snapshot);
    String copy = create(volumeNamed("copy").setVolumeContentSource(content)).getVolumeId();
    AtomicInteger polls = new AtomicInteger();
    cluster.node(3).hook(call -> polls.addAndGet(call.equals("hydrate") ? 1 : 0));
    await(() -> polls.get() > 0);
    assertThat(cluster.nodes()).allMatch(node -> node.deferred().contains(copy));

    switch (trigger) {
      case SOURCE_DELETED -> {
        var _ = cluster.csi().deleteVolume(delete(id));
      }
      case SNAPSHOT_DELETED -> drop(snapshot);
      case SNAPSHOT_OF_CLONE ->
          assertThatThrownBy(() ->
                  cluster
                      .csi(Duration.ofMillis(900))
                      .createSnapshot(
                          CreateSnapshotRequest.newBuilder()
                              .setSourceVolumeId(copy)
                              .setName("two")
                              .build()))
              .isInstanceOf(StatusRuntimeException.class);
      case GROUP_SNAPSHOT_OF_CLONE ->
          assertThatThrownBy(() ->
                  cluster
                      .groups()
                      .createVolumeGroupSnapshot(
                          CreateVolumeGroupSnapshotRequest.newBuilder()
                              .setName("group")
                              .addSourceVolumeIds(copy)
                              .build()))
              .hasMessageContaining("still copying");
      case NODE_LOST -> cluster.node(1).cut(true);
      case NODE_RESTARTED -> cluster.node(1).deferred().clear();
    }
    await(() -> cluster.node(2).deferred().isEmpty() && cluster.node(3).deferred().isEmpty());
  }

  @Test
  void aCloneWithOneReplicaIsHydratedAtOnce() throws InterruptedException {
    var _ = create(clone("copy").putParameters("ashlar.io/replicas", "0"));
    await(() -> cluster.nodes().stream().allMatch(node -> node.deferred().isEmpty()));
  }
}
