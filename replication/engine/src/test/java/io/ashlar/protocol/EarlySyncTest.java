package io.ashlar.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockRequest.Status;
import io.ashlar.model.FailureMode;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.Snapshot;
import io.ashlar.wire.Message.Sync;
import io.ashlar.wire.Message.Write;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** When a commit takes one round trip, and when it must not (I23). */
final class EarlySyncTest {
  private final ScriptedCluster cluster = ScriptedCluster.serving(2);
  private final ScriptedMember remote = cluster.member(2);

  private int syncs() {
    return remote.heard(Sync.class).size();
  }

  private void write(int writes) {
    for (int i = 0; i < writes; i++) {
      assertThat(cluster.write(i)).isCompletedWithValue(Status.OK);
    }
  }

  /** Returns the syncs that the flush itself sent. */
  private int flush() {
    int before = syncs();
    assertThat(cluster.flush()).isCompletedWithValue(Status.OK);
    return syncs() - before;
  }

  private void learn(int... lengths) {
    for (int i = 0; i < 4; i++) {
      for (int length : lengths) {
        write(length);
        var _ = flush();
      }
    }
  }

  @Test
  void aFlushWithNothingUnsyncedSendsNothing() {
    assertThat(flush()).as("an earlier coordinator's writes").isOne();
    assertThat(flush()).isZero();
    write(1);
    assertThat(flush()).isOne();
    assertThat(flush()).isZero();
    assertThat(cluster.trim(0)).isCompletedWithValue(Status.OK);
    assertThat(flush()).isOne();
  }

  @Test
  void aWriteThatOvertookAnotherIsSynced() {
    var _ = flush();
    remote.keepBack(message -> message instanceof Write write && write.run().firstBlock() == 7);
    assertThat(cluster.write(7)).isNotDone();
    write(1);
    assertThat(flush()).isOne();
  }

  @Test
  void aJournalGetsOneEarlySyncForEachFlush() {
    learn(2, 1);
    int before = syncs();
    write(1);
    assertThat(syncs()).as("more writes are expected").isEqualTo(before);
    write(1);
    assertThat(flush()).isZero();
    write(1);
    assertThat(flush()).isZero();
    assertThat(syncs()).isEqualTo(before + 2);
  }

  @Test
  void bulkWritesGetAtMostOneEarlySync() {
    learn(1);
    int before = syncs();
    write(100);
    assertThat(syncs()).isEqualTo(before + 1);
    assertThat(flush()).as("the early sync covers only the first write").isOne();
  }

  @Test
  void aFlushWaitsForTheEarlySyncOfEveryMember() {
    learn(1);
    remote.keepBack(Sync.class);
    write(1);
    int before = syncs();
    CompletableFuture<Status> flush = cluster.flush();
    cluster.pass(100);
    assertThat(flush).isNotDone();
    remote.answerKeptBack();
    assertThat(flush).isCompletedWithValue(Status.OK);
    assertThat(syncs()).isEqualTo(before);
  }

  @Test
  void anEarlySyncDoesNotCoverAWriteThatFollowedIt() {
    learn(1);
    List<ScriptedMember> both = List.of(cluster.member(1), remote);
    both.forEach(member -> member.keepBack(Sync.class));
    write(2);
    both.forEach(member -> member.keepBack(_ -> false));
    both.forEach(ScriptedMember::answerKeptBack);

    assertThat(flush()).isOne();
  }

  @Test
  void anEarlySyncOfAReleasedReplicaCountsForNothing() {
    learn(1);
    remote.syncCoverage = SyncCoverage.ACKNOWLEDGED_WRITES;
    write(1);
    assertThat(flush()).isOne();
    int before = syncs();
    learn(1);
    assertThat(syncs()).as("no more are wasted").isEqualTo(before + 4);
  }

  @Test
  void aFlushIsRepeatedWhenTheEarlySyncIsLostWithItsConnection() {
    learn(1);
    remote.keepBack(Sync.class);
    write(1);
    CompletableFuture<Status> flush = cluster.flush();
    remote.keepBack(_ -> false);
    int before = syncs();
    remote.loseLink();
    cluster.pass(500);
    assertThat(flush).isCompletedWithValue(Status.OK);
    assertThat(syncs()).isEqualTo(before + 1);
  }

  @Test
  void aConfirmationEndsWithItsConnection() {
    learn(1);
    remote.loseLink();
    cluster.pass(500);
    assertThat(flush()).isOne();
  }

  @Test
  void aConfirmationEndsWithItsEpoch() {
    learn(1);
    remote.disappear();
    cluster.readUntilInSync(1);
    cluster.pass(200);
    int before = cluster.member(1).heard(Sync.class).size();
    assertThat(cluster.flush()).isCompletedWithValue(Status.OK);
    assertThat(cluster.member(1).heard(Sync.class)).hasSize(before + 1);
  }

  @Test
  void aCoveredFlushStillNeedsTheReplicasOfTheFailureMode() {
    ScriptedCluster hard = new ScriptedCluster(ReplicaState.IN_SYNC, ReplicaState.IN_SYNC);
    hard.setMode(FailureMode.HARD);
    hard.open();
    hard.member(2).disappear();
    hard.blame(2);
    hard.readUntilInSync(1);
    hard.pass(200);
    assertThat(hard.flush()).isNotDone();
    assertThat(hard.flush()).as("covered by the first one's sync").isNotDone();
  }

  @Test
  void aSnapshotIsSyncedEvenIfAllWritesAre() {
    learn(1);
    int before = syncs();
    CompletableFuture<Optional<Snapshot>> taken = cluster.takeSnapshot(1);
    cluster.passUntil(_ -> taken.isDone());
    assertThat(syncs()).isGreaterThan(before);
  }
}
