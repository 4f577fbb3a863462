package io.ashlar.protocol;

import static io.ashlar.model.ReplicaState.EMPTY;
import static io.ashlar.model.ReplicaState.IN_SYNC;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockRequest.Status;
import io.ashlar.model.Address;
import io.ashlar.model.MembershipRules;
import io.ashlar.model.Snapshot;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.KeepSnapshots;
import io.ashlar.wire.Message.Write;
import io.ashlar.wire.Message.WriteRange;
import io.ashlar.wire.Sweep;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What a coordinator must wait for before it takes the next step. */
final class CoordinatorOrderingTest {
  @Test
  void aWriteNeedsAnEvictedReplicaUntilTheEvictionIsRecorded() {
    ScriptedCluster cluster = ScriptedCluster.serving(3);
    cluster.recordIsOut(true);
    cluster.member(3).disappear();
    CompletableFuture<Status> write = cluster.write(0);
    cluster.pass(5_000);
    assertThat(write).isNotDone();

    cluster.recordIsOut(false);
    cluster.pass(2_000);
    assertThat(write).isCompletedWithValue(Status.OK);
  }

  @Test
  void aReadWaitsUntilTheWriteItSawIsAcknowledged() {
    ScriptedCluster cluster = ScriptedCluster.serving(2);
    cluster.member(1).stores(0);
    cluster.member(2).keepBack(Write.class);
    var _ = cluster.write(0);
    CompletableFuture<Status> read = cluster.read(0);
    assertThat(read).isNotDone();

    cluster.member(2).answerKeptBack();
    assertThat(read).isCompletedWithValue(Status.OK);
  }

  @Test
  void aNewSessionWaitsForTheOldOneToDrain() {
    ScriptedCluster cluster = ScriptedCluster.serving(2);
    cluster.member(2).keepBack(Write.class);
    var _ = cluster.write(0);
    CompletableFuture<Status> queued = cluster.write(0);
    cluster.replaceSession();
    CompletableFuture<Status> read = cluster.read(1);
    assertThat(queued).isCompletedWithValue(Status.SHUT_DOWN);
    assertThat(read).isNotDone();

    cluster.member(2).answerKeptBack();
    cluster.pass(50);
    assertThat(read).isCompletedWithValue(Status.OK);
  }

  @Test
  void theDeltaIsListedOnlyAfterOlderWritesAreApplied() {
    ScriptedCluster cluster = new ScriptedCluster(IN_SYNC, IN_SYNC, EMPTY);
    cluster.member(3).keepBack(Sweep.Begin.class);
    cluster.member(2).keepBack(Write.class);
    cluster.open();
    var _ = cluster.write(0);
    cluster.member(3).answerKeptBack();
    cluster.pass(500);
    assertThat(cluster.member(3).heard(Sweep.Advance.class)).isEmpty();

    cluster.member(2).answerKeptBack();
    cluster.pass(500);
    assertThat(cluster.member(3).heard(Sweep.Advance.class)).isNotEmpty();
  }

  @Test
  void aLeavingReplicaStaysWithoutAReplacement() {
    ScriptedCluster cluster = new ScriptedCluster(IN_SYNC, IN_SYNC);
    cluster.change(old -> MembershipRules.leaving(old, 2, true));
    cluster.open();
    cluster.pass(5_000);
    assertThat(cluster.membership().inSync()).containsExactly(1L, 2L);
  }

  @Test
  void snapshotsAreAnnouncedBeforeRetransmittedWrites() {
    ScriptedCluster cluster = ScriptedCluster.serving(2);
    ScriptedMember member = cluster.member(2);
    member.loseLink();
    int before = member.heard(Message.class).size();
    var _ = cluster.takeSnapshot(1);
    var _ = cluster.write(0);
    cluster.pass(500);
    assertThat(member.heard(Message.class).stream().skip(before))
        .filteredOn(message -> message instanceof KeepSnapshots || message instanceof Write)
        .hasExactlyElementsOfTypes(KeepSnapshots.class, Write.class);
  }

  @Test
  void aTotalPowerLossRevokesASurvivingDeviceBeforeServing() {
    ScriptedCluster cluster = new ScriptedCluster(IN_SYNC, IN_SYNC);
    cluster.member(1).clean = false;
    cluster.member(2).clean = false;
    long generation = cluster.membership().generation();
    cluster.recordGoesOutAt(next -> next.inSyncCount() == 1);
    cluster.open(true);
    assertThat(cluster.membership().generation()).isEqualTo(generation + 1);
  }

  @Test
  void aRollbackThatNeedsALostBlockWritesNothing() {
    ScriptedCluster cluster = withUnstartedRollback();
    cluster.member(1).loses(Address.of(7, 3));
    cluster.open();
    cluster.pass(5_000);
    assertThat(cluster.member(1).heard(WriteRange.class)).isEmpty();
    assertThat(cluster.membership().canCancelRollback()).isTrue();
    assertThat(cluster.waitingFor()).contains("block 3 ", "unchanged", "cancel-rollback");

    cluster.member(1).loses(-1);
    cluster.pass(2_000);
    assertThat(cluster.membership().rollback()).as("after a repair").isZero();
    assertThat(cluster.member(1).heard(WriteRange.class)).hasSize(1);
  }

  @Test
  void aRollbackWritesOnlyOnceItsStartIsKnownToBeRecorded() {
    ScriptedCluster cluster = withUnstartedRollback();
    cluster.recordGoesOutAt(next -> !next.canCancelRollback());
    cluster.open();
    cluster.pass(2_000);
    assertThat(cluster.member(1).heard(WriteRange.class)).isEmpty();

    cluster.recordIsOut(false);
    cluster.pass(2_000);
    assertThat(cluster.member(1).heard(WriteRange.class)).hasSize(1);
    assertThat(cluster.membership().rollback()).isZero();
  }

  private static ScriptedCluster withUnstartedRollback() {
    ScriptedCluster cluster = new ScriptedCluster(IN_SYNC);
    cluster.change(
        old -> old.withSnapshot(new Snapshot(7, 1)).withRollback(7).withRollbackUnstarted(true));
    cluster.member(1).stores(5);
    return cluster;
  }
}
