package io.ashlar.controller;

import static io.ashlar.controller.csi.CsiRequests.delete;
import static io.ashlar.controller.csi.CsiRequests.publish;
import static io.ashlar.controller.csi.CsiRequests.volumeNamed;
import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.control.v1.FormatState;
import io.ashlar.control.v1.GetVolumeRequest;
import io.ashlar.control.v1.Membership;
import io.ashlar.control.v1.RecordFormatRequest;
import io.ashlar.control.v1.TakeSnapshotRequest;
import io.ashlar.control.v1.VolumeView;
import io.ashlar.csi.v1.CreateSnapshotRequest;
import io.ashlar.csi.v1.DeleteSnapshotRequest;
import io.ashlar.csi.v1.GetSnapshotRequest;
import io.ashlar.csi.v1.ListSnapshotsRequest;
import io.ashlar.csi.v1.ListSnapshotsResponse.Entry;
import io.ashlar.csi.v1.ListVolumesRequest;
import io.ashlar.csi.v1.Snapshot;
import io.ashlar.csi.v1.VolumeContentSource;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots through CSI, while coordinators, controllers and volumes go away in the middle. */
final class SnapshotsTest {
  @TempDir Path folder;
  private TestCluster cluster;
  private String id;

  @BeforeEach
  void start() throws IOException {
    cluster = new TestCluster(folder, 3, Duration.ofSeconds(20));
    id = volume("pvc");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private String volume(String name) {
    return cluster.csi().createVolume(volumeNamed(name).build()).getVolume().getVolumeId();
  }

  private static CreateSnapshotRequest request(String volume, String name) {
    return CreateSnapshotRequest.newBuilder().setSourceVolumeId(volume).setName(name).build();
  }

  private Snapshot take(String volume, String name) {
    return cluster.csi().createSnapshot(request(volume, name)).getSnapshot();
  }

  private void drop(Snapshot snapshot) {
    var _ =
        cluster
            .csi()
            .deleteSnapshot(
                DeleteSnapshotRequest.newBuilder().setSnapshotId(snapshot.getSnapshotId()).build());
  }

  private List<Snapshot> listed() {
    return cluster
        .csi()
        .listSnapshots(ListSnapshotsRequest.getDefaultInstance())
        .getEntriesList()
        .stream()
        .map(Entry::getSnapshot)
        .toList();
  }

  private Membership membership() {
    return cluster
        .node(1)
        .volumes()
        .get(GetVolumeRequest.newBuilder().setVolumeId(id).build())
        .getMembership();
  }

  private Stream<TakeSnapshotRequest> asked() {
    return cluster.nodes().stream().flatMap(node -> node.asked().stream());
  }

  /** What keeps snapshots from having another content on another copy. */
  private void assertNoNumberWasAskedOfTwo() {
    Map<Integer, Set<Long>> instances = new HashMap<>();
    asked()
        .forEach(call ->
            instances
                .computeIfAbsent(call.getNumber(), first -> new HashSet<>())
                .add(call.getCoordinator()));
    assertThat(instances.values()).isNotEmpty().allMatch(each -> each.size() == 1);
  }

  private void attachToNode1() {
    var _ = cluster.csi().controllerPublishVolume(publish(id, "node-1"));
    cluster.node(1).openCoordinator(id);
  }

  @Test
  void aDetachedVolumeGetsACoordinatorForItAndLosesItAgain() throws InterruptedException {
    long before = System.currentTimeMillis() / 1000;
    Snapshot snapshot = take(id, "one");

    assertThat(snapshot.getReadyToUse()).isTrue();
    assertThat(snapshot.getSourceVolumeId()).isEqualTo(id);
    assertThat(snapshot.getSizeBytes()).isEqualTo(64 << 20);
    assertThat(snapshot.getCreationTime().getSeconds())
        .isBetween(before, System.currentTimeMillis() / 1000);
    assertThat(membership().getSnapshotsCount()).isEqualTo(1);
    await(() -> !membership().hasCoordinator());
    assertThat(listed()).containsExactly(snapshot);
  }

  @Test
  void anAttachedVolumesOwnCoordinatorTakesIt() {
    attachToNode1();
    var _ = take(id, "one");

    assertThat(cluster.node(1).asked()).hasSize(1);
    assertThat(cluster.nodes()).noneMatch(node -> node.calls().contains("open"));
  }

  /** As after a reboot, while only a new stage call can bring the volume's key. */
  @Test
  void anAttachedVolumeThatLostItsCoordinatorGetsAnother() {
    attachToNode1();
    cluster.node(1).crashCoordinator(id);

    assertThat(take(id, "one").getReadyToUse()).isTrue();
    assertThat(membership().getCoordinator().getNodeId()).isEqualTo("node-1");
    assertNoNumberWasAskedOfTwo();
  }

  @Test
  void anAttachedVolumeThatIsNotStagedGetsACoordinator() {
    var _ = cluster.csi().controllerPublishVolume(publish(id, "node-1"));

    assertThat(take(id, "one").getReadyToUse()).isTrue();
    assertThat(membership().getCoordinator().getNodeId()).isEqualTo("node-1");
  }

  @Test
  void theSameNameIsTheSameSnapshotButNotOfAnotherVolume() {
    Snapshot snapshot = take(id, "one");
    String other = volume("other");

    assertThat(take(id, "one")).isEqualTo(snapshot);
    assertThatThrownBy(() -> take(other, "one"))
        .hasMessageContaining("ALREADY_EXISTS")
        .hasMessageContaining(id);
    assertThat(take(other, "two")).isNotEqualTo(snapshot);
    assertThat(listed()).hasSize(2);
  }

  @Test
  void anotherCoordinatorIsAskedForAnotherNumber() {
    attachToNode1();
    AtomicInteger calls = new AtomicInteger();
    cluster
        .node(1)
        .hook(call -> {
          if (call.equals("snapshot") && calls.incrementAndGet() < 3) {
            cluster.node(1).crashCoordinator(id);
            cluster.node(1).openCoordinator(id);
            throw Status.ABORTED.withDescription("it has ended").asRuntimeException();
          }
        });
    Snapshot snapshot = take(id, "one");

    assertThat(calls.get()).isEqualTo(3);
    assertNoNumberWasAskedOfTwo();
    assertThat(snapshot.getSnapshotId()).isEqualTo(id + "@3");
    assertThat(listed()).containsExactly(snapshot);
  }

  /** Else a volume made from it would be too small for its file system, or formatted anew. */
  @Test
  void itHasTheSizeAndFormatThatTheVolumeHasWhenItIsThere() {
    attachToNode1();
    AtomicInteger calls = new AtomicInteger();
    cluster
        .node(1)
        .hook(call -> {
          if (call.equals("snapshot") && calls.incrementAndGet() == 1) {
            var _ = cluster.node(1).volumes().recordFormat(formatted());
            throw Status.UNAVAILABLE.withDescription("cut").asRuntimeException();
          }
        });
    Snapshot snapshot = take(id, "one");
    String restored =
        cluster
            .csi()
            .createVolume(volumeNamed("restored").setVolumeContentSource(source(snapshot)).build())
            .getVolume()
            .getVolumeId();

    VolumeView view =
        cluster.node(1).volumes().get(GetVolumeRequest.newBuilder().setVolumeId(restored).build());
    assertThat(view.getFormat()).isEqualTo(FormatState.FORMATTED);
    assertThat(view.getFsType()).isEqualTo("ext4");
  }

  private static VolumeContentSource source(Snapshot snapshot) {
    VolumeContentSource.Builder source = VolumeContentSource.newBuilder();
    source.getSnapshotBuilder().setSnapshotId(snapshot.getSnapshotId());
    return source.build();
  }

  private RecordFormatRequest formatted() {
    return RecordFormatRequest.newBuilder()
        .setVolumeId(id)
        .setState(FormatState.FORMATTED)
        .setFsType("ext4")
        .setGeneration(membership().getGeneration())
        .build();
  }

  @Test
  void aLostAnswerHasTheSameCoordinatorAskedForTheSameNumber() {
    attachToNode1();
    AtomicInteger calls = new AtomicInteger();
    cluster
        .node(1)
        .hook(call -> {
          if (call.equals("snapshot") && calls.incrementAndGet() < 3) {
            throw Status.UNAVAILABLE.withDescription("cut").asRuntimeException();
          }
        });

    assertThat(take(id, "one").getSnapshotId()).isEqualTo(id + "@1");
    assertThat(cluster.node(1).asked()).hasSize(3).containsOnly(cluster.node(1).asked().getFirst());
  }

  @Test
  void anotherControllerFinishesWhatOneHasBegun() throws IOException, InterruptedException {
    attachToNode1();
    cluster
        .node(1)
        .hook(call -> {
          if (call.equals("snapshot")) {
            throw Status.INTERNAL.withDescription("not now").asRuntimeException();
          }
        });
    assertThatThrownBy(() -> cluster.csi(Duration.ofMillis(900)).createSnapshot(request(id, "one")))
        .hasMessageContaining("ABORTED")
        .hasMessageContaining("not now");
    assertThat(listed()).as("not there yet").isEmpty();
    cluster.stopController();
    cluster.node(1).hook(call -> {});
    cluster.startController();

    await(() -> listed().size() == 1);
    assertThat(take(id, "one")).isEqualTo(listed().getFirst());
    assertNoNumberWasAskedOfTwo();
  }

  private List<Future<Snapshot>> takeInParallel(List<String> volumes, String name) {
    try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
      return volumes.stream().map(each -> callers.submit(() -> take(each, name))).toList();
    }
  }

  @Test
  void parallelDuplicatesGiveOneSnapshot() throws ExecutionException, InterruptedException {
    Set<Snapshot> taken = new HashSet<>();
    for (Future<Snapshot> call : takeInParallel(List.of(id, id, id, id, id, id), "one")) {
      taken.add(call.get());
    }
    assertThat(taken).hasSize(1);
    assertThat(listed()).containsExactlyElementsOf(taken);
  }

  @Test
  void twoVolumesNeverBothGetANameAtTheSameTime() {
    List<String> volumes = new ArrayList<>(List.of(id, volume("two"), volume("three")));
    long taken =
        takeInParallel(volumes, "one").stream()
            .filter(call -> call.state() == Future.State.SUCCESS)
            .count();
    assertThat(taken).isLessThanOrEqualTo(1);
    assertThat(listed()).hasSize((int) taken);
  }

  @Test
  void aDeletedSnapshotLeavesTheRecordAndTheCopiesAreTold() throws InterruptedException {
    Snapshot one = take(id, "one");
    Snapshot two = take(id, "two");
    await(() -> !membership().hasCoordinator());
    cluster.nodes().forEach(node -> node.calls().clear());
    drop(one);
    drop(one);

    assertThat(listed()).containsExactly(two);
    assertThat(membership().getSnapshotsList())
        .extracting(kept -> id + "@" + kept.getNumber())
        .containsExactly(two.getSnapshotId());
    await(() -> cluster.nodes().stream().anyMatch(node -> node.calls().contains("open")));
    await(() -> !membership().hasCoordinator());
    assertThat(take(id, "one").getSnapshotId()).isNotIn(one.getSnapshotId(), two.getSnapshotId());
    assertThatThrownBy(() ->
            cluster
                .csi()
                .getSnapshot(
                    GetSnapshotRequest.newBuilder().setSnapshotId(one.getSnapshotId()).build()))
        .hasMessageContaining("NOT_FOUND");
  }

  @Test
  void whatIsTakenAfterNobodyWantsItAnyMoreIsRemoved() throws InterruptedException {
    attachToNode1();
    Snapshot wanted = take(id, "one");
    cluster.node(1).takeUnasked(id, 9);

    await(() -> membership().getSnapshotsCount() == 1);
    assertThat(listed()).containsExactly(wanted);
  }

  @Test
  void theSnapshotsOfADeletedVolumeOutliveIt() throws InterruptedException {
    Snapshot snapshot = take(id, "one");
    var _ = cluster.csi().deleteVolume(delete(id));
    var _ = cluster.csi().deleteVolume(delete(id));

    assertThat(cluster.csi().listVolumes(ListVolumesRequest.getDefaultInstance()).getEntriesList())
        .isEmpty();
    assertThat(listed()).containsExactly(snapshot);
    assertThat(take(id, "one")).isEqualTo(snapshot);
    assertThat(cluster.replicaCount()).isEqualTo(3);
    assertThatThrownBy(() -> take(id, "two")).hasMessageContaining("NOT_FOUND");
    assertThatThrownBy(() -> cluster.csi().controllerPublishVolume(publish(id, "node-1")))
        .hasMessageContaining("NOT_FOUND");
    assertThatThrownBy(() -> volume("pvc"))
        .hasMessageContaining("ALREADY_EXISTS")
        .hasMessageContaining("1 of its snapshots");

    drop(snapshot);
    await(() -> cluster.replicaCount() == 0);
    assertThat(volume("pvc")).isNotEqualTo(id);
  }

  @Test
  void aDeletedVolumesCopiesAreReplacedAsLongAsSnapshotsNeedThem()
      throws IOException, InterruptedException {
    var _ = take(id, "one");
    var _ = cluster.csi().deleteVolume(delete(id));
    FakeNode spare = cluster.addNode("spare", 8);
    cluster.node(3).replicas().clear();
    outdated(cluster.node(3));

    await(() -> spare.replicas().size() + cluster.node(3).replicas().size() == 1);
  }

  /** The coordinator has noticed that the node's copy is not whole any more. */
  private void outdated(FakeNode node) {
    cluster.node(1).openCoordinator(id);
    cluster.node(1).outdate(id, node.id());
  }

  @Test
  void aSnapshotThatCannotBeTakenKeepsNoVolume() throws InterruptedException {
    cluster.nodes().forEach(node -> node.hook(SnapshotsTest::refuseToOpen));
    assertThatThrownBy(() -> cluster.csi(Duration.ofMillis(900)).createSnapshot(request(id, "one")))
        .isInstanceOf(StatusRuntimeException.class);

    var _ = cluster.csi().deleteVolume(delete(id));
    await(() -> cluster.replicaCount() == 0);
  }

  private static void refuseToOpen(String call) {
    if (call.equals("open")) {
      throw Status.INTERNAL.withDescription("not now").asRuntimeException();
    }
  }
}
