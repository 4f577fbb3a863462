package io.ashlar.protocol;

import static io.ashlar.model.ReplicaState.IN_SYNC;
import static io.ashlar.model.ReplicaState.OUTDATED;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockRequest;
import io.ashlar.model.FailureMode;
import io.ashlar.model.ReplicaState;
import java.util.Arrays;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/** An eviction has to gain something, on fresh evidence (I36). */
final class EvictionTest {
  private ScriptedCluster cluster;

  private void serve(FailureMode mode, int replicas) {
    cluster =
        new ScriptedCluster(Collections.nCopies(replicas, IN_SYNC).toArray(ReplicaState[]::new));
    cluster.setMode(mode);
    cluster.open();
  }

  private void cut(int... replicas) {
    Arrays.stream(replicas).forEach(it -> cluster.member(it).disappear());
  }

  private void assertNoEviction() {
    assertThat(cluster.machine().counters().removals).isZero();
  }

  @Test
  void anIdleVolumeKeepsADeadReplicaUntilAWriteWaits() {
    serve(FailureMode.SOFT, 2);
    cut(2);
    cluster.blame(2);
    cluster.pass(120_000);
    assertNoEviction();
    var write = cluster.write(0);
    cluster.pass(1_100);
    assertThat(write).isCompletedWithValue(BlockRequest.Status.OK);
  }

  @Test
  void aWriteThatWouldStillWaitEvictsNothing() {
    serve(FailureMode.HARD, 3);
    cut(3);
    var _ = cluster.write(0);
    cluster.pass(30_000);
    assertNoEviction();
    assertThat(cluster.read(1)).isCompletedWithValue(BlockRequest.Status.OK);
  }

  @Test
  void bothPeersAreEvictedOnlyOnceTheControllerBlamesThem() {
    serve(FailureMode.SOFT, 3);
    cut(2, 3);
    cluster.pass(5_000);
    var read = cluster.read(0);
    cluster.pass(120_000);
    assertNoEviction();
    assertThat(cluster.waitingFor()).contains("n2, n3");
    cluster.blame(2, 3);
    cluster.pass(3_000);
    assertThat(read).isCompletedWithValue(BlockRequest.Status.OK);
  }

  @Test
  void aDecisionMadeWhileCutOffIsCheckedAgain() {
    serve(FailureMode.SOFT, 2);
    cut(2);
    cluster.recordIsOut(true);
    var write = cluster.write(0);
    cluster.pass(3_000);
    cluster.recordIsOut(false);
    cluster.pass(1_200);
    cluster.member(2).reappear();
    cluster.pass(500);
    assertThat(write).isCompletedWithValue(BlockRequest.Status.OK);
    assertNoEviction();
  }

  @Test
  void peersThatReturnOneAfterTheOtherAllStay() {
    serve(FailureMode.SOFT, 3);
    cut(2, 3);
    var write = cluster.write(0);
    cluster.pass(5_000);
    cluster.member(2).reappear();
    cluster.pass(1_000);
    cluster.member(3).reappear();
    cluster.pass(500);
    assertThat(write).isCompletedWithValue(BlockRequest.Status.OK);
    assertNoEviction();
  }

  @Test
  void aCloseDoesNotStrandTheVolumeOnItsNode() {
    serve(FailureMode.SOFT, 2);
    cut(2);
    cluster.close();
    cluster.pass(15_000);
    assertThat(cluster.machine().state()).isEqualTo(CoordinatorState.CLOSED);
    assertNoEviction();
  }

  @Test
  void aRepairProceedsIfNoFailoverComes() {
    cluster = new ScriptedCluster(IN_SYNC, IN_SYNC, OUTDATED);
    cluster.setMode(FailureMode.SOFT);
    cut(2);
    cluster.open();
    cluster.pass(55_000);
    assertNoEviction();
    cluster.pass(10_000);
    assertThat(cluster.membership().inSync()).containsExactly(1L, 3L);
  }

  @Test
  void aReplicaThatFlapsBacksOff() {
    serve(FailureMode.SOFT, 3);
    for (int flap = 0; flap < 3; flap++) {
      assertThat(cluster.membership().inSync()).hasSize(3);
      cut(3);
      var _ = cluster.write(0);
      cluster.pass(3_000);
      cluster.member(3).reappear();
      cluster.pass(20_000);
    }
    assertThat(cluster.membership().inSync()).hasSize(2);
    cluster.pass(11_000);
    assertThat(cluster.membership().inSync()).hasSize(3);
  }

  @Test
  void anEvictionWithAnUnknownOutcomeIsResolved() {
    serve(FailureMode.SOFT, 3);
    cut(3);
    cluster.recordGoesOutAt(next -> next.inSyncCount() == 2);
    var write = cluster.write(0);
    cluster.pass(3_000);
    assertThat(write).isNotDone();
    cluster.member(3).reappear();
    cluster.pass(500);
    cluster.recordIsOut(false);
    cluster.pass(3_000);
    assertThat(write).isCompletedWithValue(BlockRequest.Status.OK);
    assertThat(cluster.membership().inSync()).hasSize(3);
  }

  @Test
  void aReplicaWithAnUnverifiedTailIsResyncedEvenIfTheVolumeIsIdle() {
    serve(FailureMode.SOFT, 2);
    cluster.member(2).attempt = UnverifiedTail.ATTEMPT;
    cluster.member(2).loseLink();
    cluster.pass(1_000);
    assertThat(cluster.machine().counters().joins).isOne();
  }
}
