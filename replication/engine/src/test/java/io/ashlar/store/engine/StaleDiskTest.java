package io.ashlar.store.engine;

import static io.ashlar.store.ReplicaStore.Result.OK;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sim.SimMedium;
import io.ashlar.sim.SimRng;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.pool.PoolReplica;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Without an operator's consent, no set of disks makes a replica complete with older data (I28).
 */
final class StaleDiskTest {
  private PoolFixture fixture = new PoolFixture(1, 2, 40).open();

  @Test
  void aStaleDiskBesideABlankReplacementIsIncompleteUntilTheCurrentOneReturns() throws IOException {
    List<SimMedium> staleAndBlank = leaveStaleAndBlank();
    for (int start = 0; start < 2; start++) {
      restart(staleAndBlank);
      assertThat(isComplete()).isFalse();
    }
    restart(fixture.mediums);
    assertThat(isComplete()).isTrue();
    assertThat(version()).isEqualTo(20);
  }

  @Test
  void consentGivesTheOlderDataAndOutlastsARestart() throws IOException {
    List<SimMedium> staleAndBlank = leaveStaleAndBlank();
    restart(staleAndBlank);
    for (boolean consent : List.of(true, false)) {
      fixture.acceptsStale = consent;
      restart(staleAndBlank);
      assertThat(isComplete()).isTrue();
      assertThat(fixture.replica("a").meta().unclean()).isTrue();
      assertThat(version()).isEqualTo(10);
    }
  }

  @Test
  void randomSetsOfDisksNeverRevertAReplica() throws IOException {
    for (int seed = 1; seed <= 60; seed++) {
      SimRng rng = new SimRng(seed);
      fixture = new PoolFixture(seed, 3, 40).open();
      fixture.create("a");
      resync(10);
      breakOwner();
      resync(20);
      breakOwner();
      resync(30);
      replaceAllByBlank();
      for (int start = 0; start < 6; start++) {
        List<SimMedium> found = new ArrayList<>(fixture.mediums);
        found.removeIf(it -> it != fixture.mediums.getLast() && rng.oneIn(2));
        restart(found);
        if (isComplete()) {
          assertThat(version()).as("seed %s, start %s", seed, start).isEqualTo(30);
        }
      }
    }
  }

  @Test
  void aDiskThatLostItsLastBatchLowersTheResyncBase() throws IOException {
    ReplicaStore replica = fixture.create("a");
    fixture.writeShards(replica, 2, 10);
    fixture.on.sync(replica);
    fixture.on.settle();
    int index = fixture.diskOf(replica, 0);
    SimMedium withoutTail = fixture.mediums.get(index).copy();
    fixture.writeShards(replica, 2, 20);
    fixture.on.sync(replica);
    replica.noteProgress(21, 21);
    fixture.noteBroken();
    fixture.mediums.set(index, withoutTail);

    restart(fixture.mediums);

    assertThat(version()).isEqualTo(10);
    assertThat(fixture.replica("a").meta().durableVersion()).isLessThan(20);
  }

  private List<SimMedium> leaveStaleAndBlank() throws IOException {
    ReplicaStore replica = fixture.create("a");
    resync(10);
    SimMedium stale = fixture.mediums.get(fixture.diskOf(replica, 0));
    breakOwner();
    resync(20);
    replaceAllByBlank();
    return List.of(stale, fixture.mediums.getLast());
  }

  private void breakOwner() {
    long owner = ((PoolReplica) fixture.replica("a")).partOf(0).diskId();
    fixture.breakDisk(fixture.mediums.indexOf(fixture.mediumOf(owner)));
  }

  private void replaceAllByBlank() throws IOException {
    breakOwner();
    fixture.acceptsStale = false;
    fixture.mediums.add(fixture.blank());
    restart(List.of(fixture.mediums.getLast()));
  }

  private void resync(long version) {
    ReplicaStore replica = fixture.replica("a");
    fixture.beginAttempt(replica, version);
    assertThat(fixture.on.write(replica, 0, version)).isEqualTo(OK);
    fixture.on.sync(replica);
    fixture.on.persist(replica, replica.meta().withIncomplete(Optional.empty()));
  }

  private void restart(List<SimMedium> found) throws IOException {
    fixture.settleAndCrash();
    fixture.tryOpen(found);
  }

  private boolean isComplete() {
    return fixture.pool.replicas().stream()
        .anyMatch(it -> it.isComplete() && it.meta().incomplete().isEmpty());
  }

  private long version() {
    return fixture.on.read(fixture.replica("a"), 0, 1).versions()[0];
  }
}
