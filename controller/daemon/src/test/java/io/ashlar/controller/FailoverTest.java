package io.ashlar.controller;

import static io.ashlar.controller.csi.CsiRequests.delete;
import static io.ashlar.controller.csi.CsiRequests.publish;
import static io.ashlar.controller.csi.CsiRequests.unpublish;
import static io.ashlar.controller.csi.CsiRequests.volumeNamed;
import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.control.v1.CompareAndSetReply;
import io.ashlar.control.v1.CompareAndSetRequest;
import io.ashlar.control.v1.CoordinatorRef;
import io.ashlar.control.v1.FormatState;
import io.ashlar.control.v1.GetVolumeRequest;
import io.ashlar.control.v1.Member;
import io.ashlar.control.v1.Membership;
import io.ashlar.control.v1.RecordFormatRequest;
import io.ashlar.control.v1.RecordKeyRequest;
import io.ashlar.control.v1.ReplicaState;
import io.ashlar.control.v1.VolumeView;
import io.ashlar.control.v1.VolumesGrpc;
import io.ashlar.control.v1.WrappedKey;
import io.ashlar.csi.v1.ControllerGetVolumeHealthRequest;
import io.ashlar.csi.v1.ControllerGetVolumeRequest;
import io.ashlar.csi.v1.ControllerListVolumeHealthRequest;
import io.ashlar.csi.v1.VolumeHealthErrorType;
import io.ashlar.testing.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Attachments, coordinators and fences, with the nodes playing coordinator through control/v1. */
final class FailoverTest {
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

  private VolumeView view() {
    return cluster.node(1).volumes().get(GetVolumeRequest.newBuilder().setVolumeId(id).build());
  }

  private static CoordinatorRef caller(FakeNode node, long instance) {
    return CoordinatorRef.newBuilder()
        .setNodeId(node.id())
        .setStateDirId(node.stateDirId())
        .setInstance(instance)
        .build();
  }

  private CompareAndSetReply swap(
      FakeNode node, CoordinatorRef caller, long revision, Membership next) {
    return node.compareAndSet(
        CompareAndSetRequest.newBuilder()
            .setVolumeId(id)
            .setExpectedRevision(revision)
            .setCaller(caller)
            .setMembership(next)
            .build());
  }

  private CompareAndSetRequest opening(FakeNode node, long instance) {
    VolumeView before = view();
    CoordinatorRef caller = caller(node, instance);
    return CompareAndSetRequest.newBuilder()
        .setVolumeId(id)
        .setExpectedRevision(before.getRevision())
        .setCaller(caller)
        .setMembership(
            before.getMembership().toBuilder()
                .setCoordinator(caller)
                .setEpoch(before.getMembership().getEpoch() + 1))
        .build();
  }

  private VolumeView openOn(FakeNode node, long instance) {
    CompareAndSetReply reply = node.compareAndSet(opening(node, instance));
    assertThat(reply.getSwapped()).isTrue();
    return reply.getVolume();
  }

  @Test
  void aLiveNodeWritesBackItsCacheBeforeItIsFencedEvenIfThatFails() {
    cluster.csi().controllerPublishVolume(publish(id, "node-1"));
    openOn(cluster.node(1), 1);
    List<Boolean> attachedAtSync = new CopyOnWriteArrayList<>();
    cluster
        .node(1)
        .onSync(() -> {
          attachedAtSync.add(view().getMembership().hasAttachment());
          throw new IllegalStateException("the volume is stalled");
        });

    cluster.csi().controllerUnpublishVolume(unpublish(id, "node-2"));
    assertThat(attachedAtSync).isEmpty();
    cluster.csi().controllerUnpublishVolume(unpublish(id, "node-1"));

    assertThat(attachedAtSync).containsExactly(true);
    assertThat(view().getMembership().hasAttachment()).isFalse();
  }

  @Test
  void csiHealthShowsAnUnreachableReplicaOfADetachedVolume() throws Exception {
    var all = ControllerListVolumeHealthRequest.getDefaultInstance();
    cluster.node(3).cut(true);
    // A new volume is also listed while its replicas are unverified.
    Eventually.await(
        () -> cluster.csi().controllerListVolumeHealth(all).toString().contains("unreachable"));

    var health =
        cluster
            .csi()
            .controllerGetVolumeHealth(
                ControllerGetVolumeHealthRequest.newBuilder().setVolumeId(id).build())
            .getVolumeHealth();
    assertThat(health.getHealthStatuses(0).getStatus()).isEqualTo(VolumeHealthErrorType.DEGRADED);
    var condition =
        cluster
            .csi()
            .controllerGetVolume(ControllerGetVolumeRequest.newBuilder().setVolumeId(id).build())
            .getStatus()
            .getVolumeCondition();
    assertThat(condition.getAbnormal()).isTrue();
    assertThat(condition.getMessage()).contains("unreachable: node-3");

    cluster.node(3).cut(false);
    Eventually.await(() -> cluster.csi().controllerListVolumeHealth(all).getEntriesCount() == 0);
  }

  @Test
  void aDetachAfterACloseNeedsNoFence() {
    cluster.csi().controllerPublishVolume(publish(id, "node-1"));
    VolumeView open = openOn(cluster.node(1), 5);
    CompareAndSetReply closed =
        swap(
            cluster.node(1),
            caller(cluster.node(1), 5),
            open.getRevision(),
            open.getMembership().toBuilder().clearCoordinator().setSettled(9).build());
    assertThat(closed.getSwapped()).isTrue();

    cluster.csi().controllerUnpublishVolume(unpublish(id, "node-1"));

    assertThat(view().getMembership().hasAttachment()).isFalse();
    assertThat(view().getMembership().getGeneration()).isEqualTo(2);
    assertThat(cluster.nodes()).allMatch(node -> node.fenceCalls() == 0);
  }

  @Test
  void aForcedUnpublishAnswersOnlyWhenTheFenceHolds() {
    cluster.csi().controllerPublishVolume(publish(id, "node-1"));
    VolumeView open = openOn(cluster.node(1), 5);
    cluster.nodes().forEach(node -> node.fencePendingMillis(600));
    long startNanos = System.nanoTime();

    cluster.csi().controllerUnpublishVolume(unpublish(id, "node-1"));

    assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
        .isBetween(Duration.ofMillis(500), Duration.ofSeconds(3));
    Membership now = view().getMembership();
    assertThat(now.hasCoordinator()).isFalse();
    assertThat(now.getEpoch()).isGreaterThan(open.getMembership().getEpoch());
    assertThat(cluster.nodes().stream().flatMap(node -> node.replicas().values().stream()))
        .anyMatch(replica -> replica.getPromisedEpoch() == now.getEpoch());
    assertThatThrownBy(() ->
            swap(
                cluster.node(1),
                caller(cluster.node(1), 5),
                view().getRevision(),
                open.getMembership()))
        .hasMessageStartingWith("FAILED_PRECONDITION");
  }

  @Test
  void publishElsewhereFencesAnUnreachableNodeAndOnlyThat() throws InterruptedException {
    cluster.csi().controllerPublishVolume(publish(id, "node-1"));
    openOn(cluster.node(1), 5);
    assertThatThrownBy(() -> cluster.csi().controllerPublishVolume(publish(id, "node-2")))
        .hasMessageContaining("FAILED_PRECONDITION")
        .hasMessageContaining("node-1");
    cluster.node(1).cut(true);
    Thread.sleep(TestCluster.SILENCE.toMillis() + 300);

    cluster.csi().controllerPublishVolume(publish(id, "node-2"));

    assertThat(view().getMembership().getAttachment().getNodeId()).isEqualTo("node-2");
    assertThat(view().getMembership().getGeneration()).isEqualTo(3);
    assertThat(cluster.node(2).fenceCalls() + cluster.node(3).fenceCalls()).isPositive();
    openOn(cluster.node(2), 6);
  }

  @Test
  void aFenceThatNobodyPromisesSaysSoAndIsJoinedByTheRetry() throws InterruptedException {
    cluster.csi().controllerPublishVolume(publish(id, "node-1"));
    openOn(cluster.node(1), 5);
    cluster.nodes().forEach(node -> node.cut(true));

    assertThatThrownBy(() ->
            cluster.csi(Duration.ofMillis(2500)).controllerUnpublishVolume(unpublish(id, "node-1")))
        .hasMessageContaining("UNAVAILABLE")
        .hasMessageContaining("no in-sync member");
    cluster.nodes().forEach(node -> node.cut(false));
    cluster.csi().controllerUnpublishVolume(unpublish(id, "node-1"));

    assertThat(view().getMembership().getGeneration()).isEqualTo(2);
    cluster.csi().deleteVolume(delete(id));
    await(() -> cluster.replicaCount() == 0);
  }

  @Test
  void aFenceSurvivesTheControllersDeath() throws IOException {
    cluster.csi().controllerPublishVolume(publish(id, "node-1"));
    openOn(cluster.node(1), 5);
    cluster.nodes().forEach(node -> node.fencePendingMillis(1500));
    assertThatThrownBy(() ->
            cluster.csi(Duration.ofMillis(500)).controllerUnpublishVolume(unpublish(id, "node-1")))
        .isNotNull();
    cluster.stopController();
    cluster.startController();

    cluster.csi().controllerPublishVolume(publish(id, "node-2"));

    assertThat(view().getMembership().getAttachment().getNodeId()).isEqualTo("node-2");
    assertThat(cluster.nodes().stream().flatMap(node -> node.replicas().values().stream()))
        .anyMatch(replica -> replica.getPromisedEpoch() >= 4);
  }

  @Test
  void aPromiseAboveTheRecordRevealsARestoreBeforeTheFenceHolds() throws InterruptedException {
    cluster.csi().controllerPublishVolume(publish(id, "node-1"));
    openOn(cluster.node(1), 5);
    cluster
        .nodes()
        .forEach(node ->
            node.replicas()
                .replaceAll((replica, info) -> info.toBuilder().setPromisedEpoch(40).build()));

    await(() ->
        catchThrowable(() -> cluster.csi().controllerUnpublishVolume(unpublish(id, "node-1")))
            == null);

    assertThat(view().getMembership().getEpoch()).isGreaterThan(40);
    assertThat(view().getRevision() >> 48).as("the era").isEqualTo(1);
  }

  /** Its promises may show that the record is from a backup. */
  @Test
  void noCoordinatorOpensBeforeEachReachableMemberHasListedItsReplicas() throws Exception {
    cluster.csi().controllerPublishVolume(publish(id, "node-1"));
    cluster.stopController();
    cluster
        .node(3)
        .hook(call -> {
          if (call.equals("list")) {
            throw io.grpc.Status.UNAVAILABLE.asRuntimeException();
          }
        });
    cluster.startController();
    await(() -> catchThrowable(this::view) == null);
    CompareAndSetRequest opening = opening(cluster.node(1), 5);

    // The refusal names another node until that one has reported.
    await(() ->
        catchThrowable(() -> cluster.node(1).volumes().compareAndSet(opening))
            .getMessage()
            .contains("waiting for the replicas of node node-3"));
    cluster.node(3).hook(_ -> {});
    openOn(cluster.node(1), 5);
  }

  @Test
  void aLostRaceIsAnAnswerAndAnIllegalChangeIsRefused() {
    cluster.csi().controllerPublishVolume(publish(id, "node-1"));
    VolumeView open = openOn(cluster.node(1), 5);

    CompareAndSetReply late =
        swap(
            cluster.node(1),
            caller(cluster.node(1), 5),
            open.getRevision() - 1,
            open.getMembership());
    assertThat(late.getSwapped()).isFalse();
    assertThat(late.getVolume().getRevision()).isEqualTo(open.getRevision());
    assertThatThrownBy(() ->
            swap(
                cluster.node(2),
                caller(cluster.node(2), 6),
                open.getRevision(),
                open.getMembership().toBuilder()
                    .setCoordinator(caller(cluster.node(2), 6))
                    .setEpoch(open.getMembership().getEpoch() + 1)
                    .build()))
        .hasMessageContaining("FAILED_PRECONDITION")
        .hasMessageContaining("attached to node-1");
  }

  @Test
  void formatGoesForwardOnlyAndNeedsTheGeneration() {
    cluster.csi().controllerPublishVolume(publish(id, "node-1"));
    RecordFormatRequest formatting =
        RecordFormatRequest.newBuilder()
            .setVolumeId(id)
            .setFsType("ext4")
            .setState(FormatState.FORMATTING)
            .setGeneration(1)
            .build();
    assertThatThrownBy(() ->
            cluster.node(1).volumes().recordFormat(formatting.toBuilder().setGeneration(2).build()))
        .hasMessageContaining("FAILED_PRECONDITION");
    assertThat(cluster.node(1).volumes().recordFormat(formatting).getFormat())
        .isEqualTo(FormatState.FORMATTING);
    assertThat(
            cluster
                .node(1)
                .volumes()
                .recordFormat(formatting.toBuilder().setState(FormatState.FORMATTED).build())
                .getFsType())
        .isEqualTo("ext4");
    assertThatThrownBy(() -> cluster.node(1).volumes().recordFormat(formatting))
        .hasMessageContaining("cannot become FORMATTING");
  }

  @Test
  void aKeyIsWrappedAnewByTheAttachmentOnlyAndStaysTheSameKey() {
    String secret = Base64.getEncoder().encodeToString(new byte[32]);
    id =
        cluster
            .csi()
            .createVolume(
                volumeNamed("locked")
                    .putParameters("ashlar.io/encryption", "true")
                    .putSecrets("encryption-key", secret)
                    .build())
            .getVolume()
            .getVolumeId();
    cluster.csi().controllerPublishVolume(publish(id, "node-1"));
    VolumesGrpc.VolumesBlockingStub volumes = cluster.node(1).volumes();
    WrappedKey old = volumes.get(GetVolumeRequest.newBuilder().setVolumeId(id).build()).getKey();
    WrappedKey anew = old.toBuilder().setText("vault:v1:AAAA").build();
    RecordKeyRequest request =
        RecordKeyRequest.newBuilder().setVolumeId(id).setGeneration(1).setKey(anew).build();

    assertThatThrownBy(() -> volumes.recordKey(request.toBuilder().setGeneration(2).build()))
        .hasMessageContaining("FAILED_PRECONDITION");
    WrappedKey other = anew.toBuilder().setCheck("0".repeat(16)).build();
    assertThatThrownBy(() -> volumes.recordKey(request.toBuilder().setKey(other).build()))
        .hasMessageContaining("another data key");
    assertThat(volumes.recordKey(request).getKey()).isEqualTo(anew);
  }

  @Test
  void theCoordinatorOfAnAttachedVolumeIsToldOfACopyThatWasAdded()
      throws IOException, InterruptedException {
    id =
        cluster
            .csi()
            .createVolume(volumeNamed("four").putParameters("ashlar.io/replicas", "3").build())
            .getVolume()
            .getVolumeId();
    cluster.csi().controllerPublishVolume(publish(id, "node-1"));
    openOn(cluster.node(1), 5);

    cluster.addNode("late", 8);

    await(() -> cluster.node(1).calls().contains("open"));
    assertThat(view().getMembership().getMembersCount()).isEqualTo(4);
    assertThat(cluster.node(1).calls()).contains("open");
  }

  @Test
  void aDetachedVolumeWithAnOutdatedMemberIsRepaired() throws InterruptedException {
    cluster.csi().controllerPublishVolume(publish(id, "node-1"));
    VolumeView open = openOn(cluster.node(1), 5);
    Membership.Builder shrunk =
        open.getMembership().toBuilder()
            .clearCoordinator()
            .setEpoch(open.getMembership().getEpoch() + 1);
    shrunk.getMembersBuilder(0).setState(ReplicaState.OUTDATED);
    assertThat(
            swap(cluster.node(1), caller(cluster.node(1), 5), open.getRevision(), shrunk.build())
                .getSwapped())
        .isTrue();
    cluster.csi().controllerUnpublishVolume(unpublish(id, "node-1"));

    await(() -> anyCalled("open"));
  }

  @Test
  void aLostCopyIsReplacedAfterItsGrace() throws IOException, InterruptedException {
    cluster.csi().controllerPublishVolume(publish(id, "node-1"));
    VolumeView open = openOn(cluster.node(1), 5);
    Membership.Builder shrunk =
        open.getMembership().toBuilder().setEpoch(open.getMembership().getEpoch() + 1);
    for (Member.Builder member : shrunk.getMembersBuilderList()) {
      if (member.getNodeId().equals("node-3")) {
        member.setState(ReplicaState.OUTDATED);
      }
    }
    assertThat(
            swap(cluster.node(1), caller(cluster.node(1), 5), open.getRevision(), shrunk.build())
                .getSwapped())
        .isTrue();
    FakeNode spare = cluster.addNode("spare", 8);
    Thread.sleep(500);
    assertThat(spare.replicas()).isEmpty();
    cluster.node(3).cut(true);

    await(() -> isMember("spare"));
    assertThat(isMember("node-3")).as("the new copy has nothing yet").isTrue();
    change("spare", member -> member.setState(ReplicaState.SYNCING));
    change("spare", member -> member.setState(ReplicaState.IN_SYNC).setJoinAttempt(1));
    await(() -> !isMember("node-3"));
    assertThat(view().getMembership().getMembersList())
        .extracting(Member::getNodeId)
        .containsExactlyInAnyOrder("node-1", "node-2", "spare");
    cluster.node(3).cut(false);
    await(() -> cluster.node(3).replicas().isEmpty());
  }

  /** As the coordinator on node 1 does it: again after every lost race. */
  private void change(String node, Consumer<Member.Builder> change) {
    boolean swapped = false;
    while (!swapped) {
      VolumeView now = view();
      Membership.Builder next = now.getMembership().toBuilder();
      next.setEpoch(next.getEpoch() + 1);
      next.getMembersBuilderList().stream()
          .filter(member -> member.getNodeId().equals(node))
          .forEach(change);
      swapped =
          swap(cluster.node(1), next.getCoordinator(), now.getRevision(), next.build())
              .getSwapped();
    }
  }

  /** The record goes on naming it in sync, since no coordinator is there to miss it. */
  @Test
  void aCopyOfADetachedVolumeIsReplacedToo() throws IOException, InterruptedException {
    cluster.addNode("spare", 8);
    cluster.node(3).cut(true);

    await(() -> isMember("spare"));
    await(() -> anyCalled("open"));
  }

  /** Nobody can promise the fence, and the record would stay for ever. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aVolumeWhoseOnlyCopyDiedWithItsNodeCanBeDeleted(boolean trash) throws Exception {
    if (trash) {
      cluster.enableTrash();
    }
    id =
        cluster
            .csi()
            .createVolume(volumeNamed("one").putParameters("ashlar.io/replicas", "0").build())
            .getVolume()
            .getVolumeId();
    String node = view().getMembership().getMembers(0).getNodeId();
    FakeNode holder =
        cluster.nodes().stream().filter(each -> each.id().equals(node)).findFirst().orElseThrow();
    cluster.csi().controllerPublishVolume(publish(id, node));
    openOn(holder, 5);
    holder.cut(true);
    Thread.sleep(TestCluster.SILENCE.toMillis() + 300);
    assertThatThrownBy(
            () -> cluster.csi(Duration.ofSeconds(1)).controllerUnpublishVolume(unpublish(id, node)))
        .hasMessageContaining("no in-sync member");

    cluster.csi().deleteVolume(delete(id));
    cluster.csi().controllerUnpublishVolume(unpublish(id, node));
    assertThat(holder.replicas()).as("until it is back").isNotEmpty();
    if (trash) {
      return;
    }
    holder.cut(false);
    await(() -> holder.replicas().values().stream().noneMatch(it -> it.getVolumeId().equals(id)));
  }

  private boolean isMember(String node) {
    return view().getMembership().getMembersList().stream()
        .anyMatch(member -> member.getNodeId().equals(node));
  }

  private boolean anyCalled(String call) {
    return cluster.nodes().stream().anyMatch(node -> node.calls().contains(call));
  }
}
