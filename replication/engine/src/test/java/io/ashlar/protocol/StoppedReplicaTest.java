package io.ashlar.protocol;

import static io.ashlar.model.ReplicaState.IN_SYNC;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.wire.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How long a write waits for a replica whose daemon is known not to run, in virtual time. */
final class StoppedReplicaTest {
  private static long stallMillis(ScriptedCluster cluster) {
    long start = cluster.now();
    var write = cluster.write(0);
    cluster.passUntil(_ -> write.isDone());
    return (cluster.now() - start) / 1_000_000;
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void anAnnouncedStopNeedsNoTimeout(int replicas) {
    ScriptedCluster cluster = ScriptedCluster.serving(replicas);
    cluster.member(2).stopInOrder();
    assertThat(stallMillis(cluster)).isLessThanOrEqualTo(50);
  }

  @Test
  void aRefusedConnectionEndsTheWaitIfTwoReplicasRemain() {
    ScriptedCluster cluster = ScriptedCluster.serving(3);
    cluster.member(2).crash();
    assertThat(stallMillis(cluster)).isLessThanOrEqualTo(200);
  }

  @Test
  void aRefusedConnectionAloneNeverLeavesOneReplica() {
    ScriptedCluster cluster = ScriptedCluster.serving(2);
    cluster.member(2).crash();
    assertThat(stallMillis(cluster)).isGreaterThanOrEqualTo(2_000);
  }

  @Test
  void silenceKeepsItsTimeout() {
    ScriptedCluster cluster = ScriptedCluster.serving(3);
    cluster.member(2).disappear();
    assertThat(stallMillis(cluster)).isGreaterThanOrEqualTo(2_000);
  }

  @Test
  void anIdleVolumeKeepsAStoppedReplicaInSync() {
    ScriptedCluster cluster = ScriptedCluster.serving(3);
    cluster.member(2).stopInOrder();
    cluster.pass(30_000);
    assertThat(cluster.membership().inSyncCount()).isEqualTo(3);
  }

  @Test
  void aNodeThatStopsTooEvictsNoReplicaEarly() {
    ScriptedCluster cluster = ScriptedCluster.serving(3);
    cluster.nodeIsStopping = true;
    cluster.member(2).stopInOrder();
    var _ = cluster.write(0);
    cluster.pass(1_500);
    assertThat(cluster.membership().inSyncCount()).isEqualTo(3);
  }

  @Test
  void theOthersMustRespondAfterTheNotice() {
    ScriptedCluster cluster = ScriptedCluster.serving(3);
    cluster.pass(300);
    cluster.member(3).keepBack(Message.class);
    cluster.member(2).stopInOrder();
    var _ = cluster.write(0);
    cluster.pass(1_500);
    assertThat(cluster.membership().inSyncCount()).isEqualTo(3);
  }

  @Test
  void aFailoverDoesNotWaitAgainForANodeThatTheControllerHasLost() {
    ScriptedCluster cluster = new ScriptedCluster(IN_SYNC, IN_SYNC);
    cluster.blame(2);
    cluster.member(2).disappear();
    cluster.open();
    cluster.pass(200);
    assertThat(cluster.machine().state()).isEqualTo(CoordinatorState.SERVING);
  }
}
