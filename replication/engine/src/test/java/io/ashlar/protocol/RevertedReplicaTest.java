package io.ashlar.protocol;

import static io.ashlar.model.ReplicaState.IN_SYNC;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockRequest;
import io.ashlar.model.Member;
import io.ashlar.model.MembershipRules;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.Version;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Renew;
import io.ashlar.wire.Message.Seal;
import io.ashlar.wire.Sweep;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas that went back in time (I40), and those that have more than the served one (I41). */
final class RevertedReplicaTest {
  private static final long OLD = Version.of(1, 10);
  private static final long NEW = Version.of(1, 90);

  private final ScriptedCluster cluster = new ScriptedCluster(IN_SYNC, IN_SYNC);
  private final ScriptedMember first = cluster.member(1);
  private final ScriptedMember second = cluster.member(2);

  RevertedReplicaTest() {
    first.highest = OLD;
    second.highest = NEW;
    first.refusesResync = true;
    second.refusesResync = true;
  }

  private Member member(int replica) {
    return cluster.membership().member(replica).orElseThrow();
  }

  private void flushed(long version) {
    cluster.change(it -> it.withDurable(it.durable().withFlushed(version)));
  }

  private void requireWaitForTheSecond() {
    second.disappear();
    cluster.open();
    cluster.pass(400_000); // beyond the wait after a power loss
    assertThat(cluster.machine().state()).isEqualTo(CoordinatorState.SEALING);
    assertThat(cluster.membership().inSync()).containsExactly(1L, 2L);
    assertThat(cluster.waitingFor()).contains("n1 is older than its last recorded writes");
  }

  private void requireServiceByTheSecond() {
    second.reappear();
    cluster.passUntil(it -> it.machine().state() == CoordinatorState.SERVING);
    assertThat(cluster.membership().inSync()).containsExactly(2L);
    assertThat(member(1).lastInSync()).as("compared in full").isEqualTo(Version.NONE);
  }

  @Test
  void aReplicaWithoutTheSettledWritesWaitsForACurrentOne() {
    cluster.change(it -> it.withSettled(NEW));
    requireWaitForTheSecond();
    requireServiceByTheSecond();
  }

  @Test
  void aForgottenPromiseIsNotErasedByANewOne() {
    cluster.change(it -> it.withEpoch(6).withSettled(Version.of(5, 0)));
    second.promise = 5;
    requireWaitForTheSecond();
    assertThat(first.heard(Seal.class)).isEmpty();
    requireServiceByTheSecond();
  }

  @Test
  void aPowerLossDoesNotExplainALostFlush() {
    first.clean = false;
    flushed(NEW);
    requireWaitForTheSecond();
    requireServiceByTheSecond();
  }

  @Test
  void aPowerLossExplainsLostWritesThatWereNotFlushed() {
    first.clean = false;
    second.clean = false;
    second.highest = OLD;
    cluster.change(it -> it.withSettled(NEW));
    flushed(OLD);
    cluster.open();
    cluster.passUntil(it -> it.machine().state() == CoordinatorState.SERVING);
    assertThat(cluster.write(0)).isCompleted();
  }

  @Test
  void aReplicaThatLostPowerIsHeardBeforeAnOlderCleanOneEvictsIt() {
    second.clean = false;
    second.watermark = NEW;
    second.keepBack(Seal.class);
    cluster.open();
    cluster.pass(500);
    assertThat(cluster.membership().inSync()).containsExactly(1L, 2L);

    second.keepBack(_ -> false);
    second.answerKeptBack();
    cluster.passUntil(it -> it.machine().state() == CoordinatorState.SERVING);
    assertThat(cluster.membership().inSync()).containsExactly(2L);
  }

  @Test
  void aWatermarkThatStartsAnEpochStandsForTheLastWrite() {
    cluster.change(it -> it.withEpoch(6));
    second.promise = 5;
    second.watermark = Version.of(5, 0);
    cluster.open();
    requireServiceByTheSecond();
  }

  @Test
  void aPeersFlushRevealsAnImageAlthoughThatPeerLostPower() {
    second.clean = false;
    second.flushed = NEW;
    first.keepBack(Seal.class);
    cluster.open();
    cluster.pass(500);
    first.keepBack(_ -> false);
    first.answerKeptBack();
    requireServiceByTheSecond();
  }

  @Test
  void replicasLearnOfAFlushWithinAHeartbeatAndBeforeAClose() {
    first.highest = NEW;
    cluster.open();
    assertThat(cluster.write(0)).isCompleted();
    cluster.pass(1_100);
    assertThat(second.flushed).isEqualTo(NEW);
    assertThat(cluster.flush()).isCompleted();
    cluster.pass(1_100);
    assertThat(second.flushed).isEqualTo(second.highest).isGreaterThan(NEW);

    assertThat(cluster.write(0)).isCompleted();
    cluster.close();
    cluster.pass(200);
    assertThat(second.flushed).isEqualTo(second.highest);
  }

  @Test
  void theOlderOfTwoImagesIsTrustedOnceItsOriginalReturns() {
    second.highest = OLD + 5;
    second.watermark = OLD + 5;
    flushed(NEW);
    cluster.open();
    assertThat(cluster.machine().state()).isEqualTo(CoordinatorState.SEALING);

    first.highest = NEW;
    first.loseLink();
    cluster.passUntil(it -> it.machine().state() == CoordinatorState.SERVING);
    assertThat(cluster.membership().inSync()).containsExactly(1L);
  }

  @Test
  void aFenceThatReachedOnlyTheImagesHoldsWhenAnOriginalReturns() {
    ScriptedCluster single = new ScriptedCluster(IN_SYNC);
    single.member(1).highest = OLD;
    single.change(it -> it.withSettled(NEW));
    single.open();
    single.change(MembershipRules::fenced);
    single.pass(500);
    assertThat(single.machine().state()).isEqualTo(CoordinatorState.SEALING);

    single.mayEnd = true;
    single.member(1).highest = NEW;
    single.member(1).loseLink();
    single.pass(2_000);

    assertThat(single.machine().state()).isEqualTo(CoordinatorState.CLOSED);
  }

  @Test
  void aCloseRecordsWhatWasFlushed() {
    first.highest = NEW;
    cluster.open();
    assertThat(cluster.write(0)).isCompleted();
    assertThat(cluster.machine().flushedVersion()).isEqualTo(NEW);
    assertThat(cluster.flush()).isCompleted();
    assertThat(cluster.machine().flushedVersion()).isEqualTo(first.highest).isGreaterThan(NEW);

    cluster.close();
    cluster.pass(200);
    assertThat(cluster.membership().durable().flushed()).isEqualTo(first.highest);
  }

  @Test
  void aCoordinatorThatCannotServeCanBeClosed() {
    second.highest = OLD;
    flushed(NEW);
    cluster.open();
    cluster.close();
    assertThat(cluster.machine().state()).isEqualTo(CoordinatorState.CLOSED);
  }

  @Test
  void aReplicaThatForgetsItsPromiseUnderARunningCoordinatorIsEvicted() {
    first.highest = NEW;
    cluster.open();
    second.promise = 1;
    second.loseLink();
    cluster.pass(500);
    assertThat(cluster.membership().inSync()).containsExactly(1L);
  }

  @Test
  void anOnlyReplicaThatGoesBackUnderARunningCoordinatorServesNoRead() {
    ScriptedCluster single = new ScriptedCluster(IN_SYNC);
    single.open(/* inUse= */ true);
    var _ = single.write(0);
    var _ = single.flush();

    single.member(1).highest = Version.NONE;
    single.member(1).loseLink();
    var read = single.read(0);
    single.pass(400_000);

    assertThat(read.getNow(null)).isNotEqualTo(BlockRequest.Status.OK);
    assertThat(single.member(1).heard(Message.Read.class)).isEmpty();
  }

  /** Nothing in the record shows that the first replica is an old one. */
  private void serveWithoutTheSecond() {
    second.disappear();
    cluster.open();
    cluster.passUntil(it -> it.machine().state() == CoordinatorState.SERVING);
    second.reappear();
    cluster.pass(2_000);
  }

  @Test
  void syncedWritesThatWereNeverFlushedDoNotKeepAReturningReplicaOut() {
    second.durable = NEW;
    second.flushed = OLD;
    second.keepBack(Sweep.Begin.class);
    serveWithoutTheSecond();
    assertThat(cluster.membership().durable().departures()).isEmpty();
    assertThat(second.heard(Sweep.Begin.class)).isNotEmpty();
  }

  /** In the second case it has had no flush notice, so every synced write counts. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReturningReplicaWithFlushedWritesThatTheServedOneNeverHadIsKept(boolean told) {
    second.durable = NEW;
    second.flushed = told ? NEW : Version.NONE;
    serveWithoutTheSecond();
    assertThat(cluster.membership().durable().isDiverged(2)).isTrue();
    assertThat(member(2).state()).isEqualTo(ReplicaState.OUTDATED);
    assertThat(second.heard(Sweep.Begin.class)).isEmpty();
    assertThat(second.heard(Renew.class)).isEmpty();
  }

  /** The second case has synced only the start of an epoch that the first never heard of. */
  @ParameterizedTest
  @CsvSource({"1, 10", "2, 0"})
  void anUnacknowledgedWriteDoesNotKeepAReturningReplicaOut(int epoch, int sequence) {
    second.durable = Version.of(epoch, sequence);
    second.highest = Version.of(epoch, 90);
    second.keepBack(Sweep.Begin.class);
    serveWithoutTheSecond();
    assertThat(cluster.membership().durable().departures()).isEmpty();
    assertThat(second.heard(Sweep.Begin.class)).isNotEmpty();
  }
}
