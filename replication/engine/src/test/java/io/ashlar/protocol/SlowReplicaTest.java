package io.ashlar.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockRequest.Status;
import io.ashlar.model.FailureMode;
import io.ashlar.model.ReplicaState;
import io.ashlar.wire.Message.Write;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** When the coordinator evicts a slow or stuck replica, and when it lets that replica rejoin. */
final class SlowReplicaTest {
  /** As for a disk that is about to fail: it answers, but later than all others, each time. */
  @Test
  void whoKeepsOthersWaitingIsLeftOutForAWhile() {
    ScriptedCluster cluster = ScriptedCluster.serving(3);
    writeWithALateMember(cluster);
    assertThat(cluster.membership().inSync()).containsExactly(1L, 2L);

    cluster.pass(28_000);
    assertThat(cluster.membership().inSync()).as("it rests").containsExactly(1L, 2L);
    cluster.pass(3_000);
    assertThat(cluster.membership().inSync()).containsExactly(1L, 2L, 3L);

    writeWithALateMember(cluster);
    assertThat(cluster.membership().inSync()).containsExactly(1L, 2L);
    cluster.pass(40_000);
    assertThat(cluster.membership().inSync()).as("for longer now").containsExactly(1L, 2L);
    cluster.member(2).disappear();
    cluster.blame(2);
    cluster.pass(5_000);
    assertThat(cluster.membership().inSync()).as("it is needed").containsExactly(1L, 3L);
  }

  @Test
  void aSlowMemberStaysIfWritesNeedIt() {
    ScriptedCluster cluster =
        new ScriptedCluster(ReplicaState.IN_SYNC, ReplicaState.IN_SYNC, ReplicaState.IN_SYNC);
    cluster.setMode(FailureMode.HARD);
    cluster.open();
    writeWithALateMember(cluster);
    assertThat(cluster.recorded()).allMatch(each -> each.inSync().size() == 3);
  }

  /** Whatever the failure mode: a loss of the other one would be a loss of data. */
  @Test
  void aSlowMemberStaysIfItIsTheOnlyOtherCopy() {
    ScriptedCluster cluster = ScriptedCluster.serving(2);
    writeWithALateMember(cluster);
    assertThat(cluster.recorded()).allMatch(each -> each.inSync().size() == 2);
  }

  @Test
  void aSlowMemberIsComparedAgainWhenAnotherJoins() {
    ScriptedCluster cluster = ScriptedCluster.serving(3);
    cluster.member(3).disappear();
    cluster.blame(3);
    var _ = cluster.write(0);
    cluster.passUntil(it -> it.membership().inSyncCount() == 2);
    writeWithLateMembers(cluster, List.of(cluster.member(2)));

    cluster.member(3).reappear();
    cluster.blame();
    cluster.pass(5_000);
    writeWithLateMembers(cluster, List.of(cluster.member(2), cluster.member(3)));
    assertThat(cluster.membership().inSync()).as("both are slow").containsExactly(1L, 2L, 3L);

    for (int window = 0; window < 2; window++) {
      writeWithLateMembers(cluster, List.of(cluster.member(2)));
    }
    assertThat(cluster.membership().inSync()).as("one is slow").containsExactly(1L, 3L);
  }

  @Test
  void aMemberThatIsAloneInItsDiskClassMayBeSlow() {
    ScriptedCluster cluster =
        new ScriptedCluster(ReplicaState.IN_SYNC, ReplicaState.IN_SYNC, ReplicaState.IN_SYNC);
    cluster.place(3, 3, "bulk");
    cluster.open();

    writeWithALateMember(cluster);

    assertThat(cluster.recorded()).allMatch(each -> each.inSync().size() == 3);
  }

  /** One question without an answer tells a slow one from a dead one if there are other answers. */
  @Test
  void whoIsStuckComesBackLaterThanWhoWasDead() {
    ScriptedCluster cluster = ScriptedCluster.serving(4);
    cluster.member(2).keepBack(Write.class);
    CompletableFuture<Status> first = cluster.write(0);
    cluster.pass(2_500);
    assertThat(first).isCompletedWithValue(Status.OK);
    assertThat(cluster.membership().inSync()).containsExactly(1L, 3L, 4L);
    cluster.member(2).keepBack(message -> false);
    cluster.member(3).keepBack(message -> true);
    CompletableFuture<Status> second = cluster.write(1);
    cluster.pass(2_500);
    assertThat(second).isCompletedWithValue(Status.OK);
    assertThat(cluster.membership().inSync()).containsExactly(1L, 4L);

    cluster.member(3).keepBack(message -> false);
    cluster.member(3).answerKeptBack();
    cluster.pass(3_000);
    assertThat(cluster.membership().inSync()).containsExactly(1L, 3L, 4L);
    cluster.pass(30_000);
    assertThat(cluster.membership().inSync()).containsExactly(1L, 2L, 3L, 4L);
  }

  /** Else it is brought back at once, and gets stuck again, for as long as its disk is slow. */
  @Test
  void whoWasStuckRestsThoughItAnswersBeforeTheRecordIsChanged() {
    ScriptedCluster cluster = ScriptedCluster.serving(4);
    cluster.member(2).keepBack(Write.class);
    cluster.recordGoesOutAt(next -> next.inSyncCount() == 3);
    CompletableFuture<Status> write = cluster.write(0);
    cluster.pass(2_500);
    cluster.member(2).keepBack(message -> false);
    cluster.member(2).answerKeptBack();
    cluster.recordIsOut(false);
    cluster.pass(20_000);
    assertThat(write).isCompletedWithValue(Status.OK);
    assertThat(cluster.membership().inSync()).containsExactly(1L, 3L, 4L);
  }

  /** The last one answers after 150 ms, for as long as it takes to judge it. */
  private static void writeWithALateMember(ScriptedCluster cluster) {
    writeWithLateMembers(cluster, List.of(cluster.member(cluster.membership().members().size())));
  }

  private static void writeWithLateMembers(ScriptedCluster cluster, List<ScriptedMember> late) {
    late.forEach(member -> member.keepBack(Write.class));
    for (int i = 0; i < 75; i++) {
      CompletableFuture<Status> write = cluster.write(i);
      cluster.pass(150);
      late.forEach(ScriptedMember::answerKeptBack);
      assertThat(write).isCompletedWithValue(Status.OK);
    }
    late.forEach(member -> member.keepBack(message -> false));
    cluster.pass(100);
  }
}
