package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.ReplicaMeta.Promise;
import io.ashlar.model.VolumeId;
import io.ashlar.sim.SimDisk;
import io.ashlar.sim.SimMedium;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.StoreOpenException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A disk that is being taken into use is not yet one that can be trusted alone. */
class PoolRosterTest {
  private static final int EPOCH = 9;

  private static boolean opens(PoolFixture its, SimMedium only) throws IOException {
    try {
      its.tryOpen(List.of(only));
      return true;
    } catch (StoreOpenException refused) {
      return false; // it is blank, or unknown
    }
  }

  /**
   * Another disk breaks meanwhile, so that the roster changes; then only the new one comes back.
   */
  @Test
  void aPromiseIsNotForgottenByADiskThatNeverHadIt() throws IOException {
    for (int steps = 0; steps < 160; steps++) {
      PoolFixture its = new PoolFixture(steps, 2, 40).open();
      ReplicaStore replica = its.create("a");
      its.add(result -> {});
      its.disks.getLast().delaySyncs(5_000_000);
      ReplicaMeta meta = replica.meta();
      List<Result> promised = new ArrayList<>();
      replica.persistMeta(
          meta.withPromise(new Promise(EPOCH, meta.promise().view(), Optional.empty())),
          promised::add);
      its.disks.getFirst().breakDown();
      for (int i = 0; i < steps; i++) {
        its.on.step();
      }
      its.crash();
      if (!opens(its, its.mediums.getLast()) || promised.isEmpty()) {
        continue;
      }
      if (its.pool.replica(new VolumeId("a")).isEmpty()) {
        continue;
      }
      ReplicaMeta found = its.replica("a").meta();
      assertThat(found.unclean() || found.promise().epoch() == EPOCH)
          .as("%s steps", steps)
          .isTrue();
    }
  }

  /** All disks failed, and forgot something; one fails again before the next process notes it. */
  @Test
  void whatFailedDisksForgotIsMissed() throws IOException {
    for (int seed = 0; seed < 60; seed++) {
      PoolFixture its = new PoolFixture(seed, 2, 60).open();
      ReplicaStore replica = its.create("a");
      its.on.persist(replica, replica.meta().running("boot"));
      its.on.write(replica, 0, 10);
      its.on.sync(replica);
      int has = its.diskOf(replica, 0);
      its.on.write(replica, 0, 11);
      its.disks.forEach(SimDisk::breakDown);
      its.noteBroken();
      its.on.settle();
      its.crash();
      its.begin(its.mediums);
      its.disks.get(has).latency(5_000_000, 5_000_000);
      its.disks.get(1 - has).breakDown();
      while (its.known.orElseThrow().failed() && its.on.step()) {}
      its.crash();
      replica = its.open().replica("a");
      if (!replica.meta().unclean()) {
        assertThat(its.on.read(replica, 0, 1).versions()).as("seed %s", seed).contains(11);
      }
    }
  }
}
