package io.ashlar.store.engine;

import static io.ashlar.store.ReplicaStore.Result.OK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.ReplicaMeta.Promise;
import io.ashlar.model.Spread;
import io.ashlar.sim.SimMedium;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.StoreOpenException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * What a start makes of the disks that it finds: which it refuses, and what it believes of them.
 */
final class PoolOpeningTest {
  private final PoolFixture fixture = new PoolFixture(1, 3, 40).open();
  private final StoreFixture on = fixture.on;

  @Test
  void aDiskThatWasLeftBehindIsKnownForIt() throws IOException {
    ReplicaStore replica = fixture.create("a");
    fixture.writeShards(replica, 3, 10);
    Promise promise = replica.meta().promise();
    fixture.breakDisk(0);
    fixture.beginAttempt(replica, 1);
    on.persist(
        replica, replica.meta().withPromise(new Promise(99, promise.view(), promise.holder())));
    fixture.settleAndCrash();
    fixture.tryOpen(List.of(fixture.mediums.getFirst()));
    replica = fixture.replica("a");
    assertThat(replica.isComplete()).isFalse();
    // The others come back: theirs is the newest, although this one was in use alone since.
    fixture.settleAndCrash();
    fixture.tryOpen(fixture.mediums);
    replica = fixture.replica("a");
    assertThat(replica.meta().unclean() || !replica.isComplete()).isTrue();
  }

  @Test
  void aDiskThatHadAllAndWasLeftBehindIsUnclean() throws IOException {
    ReplicaStore replica = fixture.create("a");
    on.persist(replica, replica.meta().running("boot"));
    assertThat(on.write(replica, 0, 10)).isEqualTo(OK);
    int broken = fixture.diskOf(replica, 0);
    fixture.breakDisk(broken);
    fixture.beginAttempt(replica, 1);
    assertThat(on.write(replica, 0, 20)).isEqualTo(OK);
    on.persist(replica, replica.meta().withIncomplete(Optional.empty()));
    fixture.settleAndCrash();
    fixture.tryOpen(List.of(fixture.mediums.get(broken)));
    assertThat(fixture.replica("a").isComplete()).isTrue();
    assertThat(fixture.replica("a").meta().unclean()).isTrue();
  }

  @Test
  void halfAPoolWithoutWhatTheNodeKnewIsRefused() {
    fixture.writeShards(fixture.create("a"), 3, 10);
    fixture.settleAndCrash();
    fixture.known = Optional.empty();
    assertThatThrownBy(() -> fixture.tryOpen(fixture.mediumsWithout(1)))
        .isInstanceOf(StoreOpenException.class)
        .hasMessageContaining("disks 00000000000003ea are missing");
    fixture.open();
    assertThat(on.read(fixture.replica("a"), 0, 1).versions()).containsExactly(10);
  }

  @Test
  void aNodeDoesNotBeginAnewByMistake() {
    fixture.writeShards(fixture.create("a"), 3, 10);
    fixture.settleAndCrash();
    assertThatThrownBy(() -> fixture.tryOpen(List.of(fixture.blank())))
        .isInstanceOf(StoreOpenException.class)
        .hasMessageContaining("only blank ones");
    fixture.open();
    assertThat(on.read(fixture.replica("a"), 0, 1).versions()).containsExactly(10);
  }

  @Test
  void aBlankDiskReplacesTheOnlyOneThatHasFailed() throws IOException {
    PoolFixture one = new PoolFixture(1, 1, 40).open();
    ReplicaStore replica = one.create("a");
    one.on.persist(replica, replica.meta().running("boot"));
    one.breakDisk(0);
    one.crash();
    one.tryOpen(List.of(one.blank()));
    assertThat(one.pool.replicas()).isEmpty();
    one.crash();
    one.tryOpen(List.of(one.mediums.getFirst())); // it works after all, and was left behind
    assertThat(one.replica("a").meta().unclean()).isTrue();
  }

  @Test
  void whatWasClosedIsCleanWhenItsDiskComesBack() throws IOException {
    ReplicaStore replica = fixture.create("a");
    fixture.writeShards(replica, 3, 10);
    on.sync(replica);
    int absent = fixture.diskOf(replica, 0);
    fixture.settleAndCrash();
    fixture.tryOpen(fixture.mediumsWithout(absent));
    assertThat(fixture.replica("a").isComplete()).isFalse();
    fixture.settleAndCrash();
    fixture.tryOpen(fixture.mediums);
    replica = fixture.replica("a");
    assertThat(replica.isComplete()).isTrue();
    assertThat(replica.meta().closed()).isTrue();
    assertThat(replica.meta().unclean()).isFalse();
    assertThat(on.read(replica, 0, 1).versions()).containsExactly(10);
  }

  @Test
  void oneDiskThatGoesBackBeforeACloseLeavesTheReplicaIncomplete() {
    assertThat(revertOneDiskAfter(it -> it.closedAt(22, 22)).incomplete()).isPresent();
  }

  @Test
  void oneDiskThatGoesBackBeforeAShutdownLeavesTheReplicaUnclean() {
    assertThat(revertOneDiskAfter(ReplicaMeta::parked).unclean()).isTrue();
  }

  /** The disk loses its last write, and another one keeps the replica's highest version. */
  private ReplicaMeta revertOneDiskAfter(UnaryOperator<ReplicaMeta> ending) {
    ReplicaStore replica = inUse(fixture);
    int disk = fixture.diskOf(replica, 0);
    SimMedium earlier = fixture.mediums.get(disk).copy();
    fixture.writeShards(replica, 3, 20);
    on.sync(replica);
    on.persist(replica, ending.apply(replica.meta()));
    fixture.losePower();
    fixture.mediums.set(disk, earlier);
    return fixture.open().replica("a").meta();
  }

  @Test
  void aPowerLossDuringACloseIsNoReversion() {
    for (int steps = 0; steps < 60; steps++) {
      PoolFixture its = new PoolFixture(steps, 3, 24).open();
      ReplicaStore replica = inUse(its);
      replica.persistMeta(replica.meta().closedAt(12, 12), _ -> {});
      for (int i = 0; i < steps; i++) {
        its.on.step();
      }
      its.losePower();

      assertThat(its.open().replica("a").meta().incomplete()).as("after %d steps", steps).isEmpty();
    }
  }

  /** Up to 0.5.0 a close was one change, which could reach a single disk. */
  @Test
  void aTornCloseOfAnOlderReleaseIsNoReversion() {
    ReplicaMeta closed = inUse(fixture).meta().closedAt(12, 12);
    Spread next = closed.spread().withSequence(closed.spread().sequence() + 1);
    on.persist(fixture.part(0, "a"), closed.withSpread(next));
    fixture.losePower();

    assertThat(fixture.open().replica("a").meta().incomplete()).isEmpty();
  }

  private static ReplicaStore inUse(PoolFixture its) {
    its.acceptsStale = false;
    ReplicaStore replica = its.create("a");
    its.on.persist(replica, replica.meta().running("boot"));
    its.writeShards(replica, 3, 10);
    its.on.sync(replica);
    return replica;
  }

  @Test
  void whatWasInUseIsUncleanWhenItsDiskComesBack() throws IOException {
    ReplicaStore replica = fixture.create("a");
    on.persist(replica, replica.meta().running("boot"));
    fixture.writeShards(replica, 3, 10);
    fixture.breakDisk(fixture.diskOf(replica, 0));
    fixture.settleAndCrash();
    fixture.tryOpen(fixture.mediums);
    assertThat(fixture.replica("a").isComplete()).isTrue();
    assertThat(fixture.replica("a").meta().unclean()).isTrue();
  }

  /** What it had only in its cache may be gone, though the machine never lost its power. */
  @Test
  void whatWasInUseIsUncleanWhenTheOnlyDiskHasFailed() {
    PoolFixture one = new PoolFixture(1, 1, 40).open();
    ReplicaStore replica = one.create("a");
    one.on.persist(replica, replica.meta().running("boot"));
    assertThat(one.on.write(replica, 0, 10)).isEqualTo(OK);
    one.breakDisk(0);
    one.crash();
    one.open();
    assertThat(one.replica("a").meta().unclean()).isTrue();
    one.on.persist(one.replica("a"), one.replica("a").meta().withUnclean(false)); // as a join does
    one.crash();
    one.open();
    assertThat(one.replica("a").meta().unclean()).isFalse();
  }

  @Test
  void twoDisksWithOneIdAreRefused() {
    fixture.mediums.add(fixture.mediums.getFirst().copy());
    fixture.settleAndCrash();
    assertThatThrownBy(() -> fixture.tryOpen(fixture.mediums))
        .isInstanceOf(StoreOpenException.class)
        .hasMessageContaining("same id");
  }
}
