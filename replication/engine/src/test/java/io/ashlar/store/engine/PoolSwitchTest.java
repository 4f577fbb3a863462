package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The process ends while a shard changes its disk, and a disk is not there at the next start. */
class PoolSwitchTest {
  private int from;
  private int to;

  /** One disk alone may know of the change. */
  private PoolFixture endedInTheSwitch(int seed, int disks, int steps) {
    PoolFixture its = new PoolFixture(seed, disks, 40).open();
    ReplicaStore replica = its.create("a");
    assertThat(its.on.write(replica, 0, 10)).isEqualTo(Result.OK);
    its.on.settle();
    from = its.diskOf(replica, 0);
    its.pool.drain(its.pool.stores().get(from).identity().diskId(), result -> {});
    for (int i = 0; i < disks; i++) {
      boolean needed = its.pool.isNeeded(its.pool.stores().get(i).identity().diskId());
      to = i != from && needed ? i : to;
    }
    its.disks.get(from).delaySyncs(5_000_000);
    for (int i = 0; i < steps; i++) {
      its.on.step();
    }
    its.crash();
    return its;
  }

  /** The next process ends too, and then the disk is missing that said where the shard is. */
  @Test
  void nothingGoesBeforeAllDisksKnowWhy() throws IOException {
    for (int steps = 11; steps < 14; steps++) {
      for (int more = 8; more < 20; more++) {
        PoolFixture its = endedInTheSwitch(3, 3, steps);
        its.begin(its.mediums);
        for (int i = 0; i < more; i++) {
          its.on.step();
        }
        its.crash();
        its.tryOpen(its.mediumsWithout(3 - from - to));
        ReplicaStore replica = its.replica("a");
        if (replica.isComplete()) {
          assertThat(its.on.read(replica, 0, 1).versions())
              .as("%s steps, %s more", steps, more)
              .containsExactly(10);
        }
      }
    }
  }

  /** The new disk comes back later, and says that it has the shard. */
  @Test
  void whatIsWrittenWithoutTheNewDiskOutlivesItsReturn() throws IOException {
    for (int steps = 4; steps < 24; steps++) {
      PoolFixture its = endedInTheSwitch(steps, 2, steps);
      its.tryOpen(its.mediumsWithout(to));
      ReplicaStore replica = its.replica("a");
      if (replica.isComplete()) {
        assertThat(its.on.write(replica, 0, 20)).isEqualTo(Result.OK);
        assertThat(its.on.sync(replica)).isEqualTo(Result.OK);
        its.crash();
        its.tryOpen(its.mediums);
        assertThat(its.on.read(its.replica("a"), 0, 1).versions())
            .as("%s steps", steps)
            .containsExactly(20);
      }
    }
  }

  /** The target completes its last sync, but fails to store the new shard table. */
  @Test
  void theSourceSurvivesATargetThatFailsAtTheSwitch() throws IOException {
    for (int steps = 0; steps < 30; steps++) {
      PoolFixture its = new PoolFixture(steps, 2, 40).open();
      ReplicaStore replica = its.create("a");
      assertThat(its.on.write(replica, 0, 10)).isEqualTo(Result.OK);
      its.on.settle();
      from = its.diskOf(replica, 0);
      to = 1 - from;
      its.disks.get(to).delaySyncs(20_000_000);
      its.pool.drain(its.pool.stores().get(from).identity().diskId(), result -> {});
      its.on.pass(10_000_000);
      assertThat(its.pool.stores().get(to).space().liveBytes())
          .as("copied, and waiting for the sync")
          .isEqualTo(4096);
      its.disks.get(to).failWrites(0, its.mediums.get(to).sizeBytes());
      for (int i = 0; i < steps; i++) {
        its.on.step();
      }
      its.crash();

      its.tryOpen(its.mediumsWithout(to));
      assertThat(its.replica("a").isComplete()).as("crash after %s steps", steps).isTrue();
      assertThat(its.on.read(its.replica("a"), 0, 1).versions()).containsExactly(10);
    }
  }

  @Test
  void theShardSurvivesBothDisksBeingAbsentInTurn() throws IOException {
    for (int seed = 0; seed < 4; seed++) {
      for (int steps = 4; steps < 30; steps++) {
        PoolFixture its = endedInTheSwitch(seed, 2, steps);
        its.tryOpen(its.mediumsWithout(to));
        long expected = 10;
        if (its.replica("a").isComplete()) {
          expected = 20;
          assertThat(its.on.write(its.replica("a"), 0, expected)).isEqualTo(Result.OK);
        }
        its.settleAndCrash();
        its.tryOpen(its.mediumsWithout(from)).settleAndCrash();

        its.tryOpen(its.mediums);
        assertThat(its.on.read(its.replica("a"), 0, 1).versions())
            .as("seed %s, %s steps", seed, steps)
            .containsExactly(expected);
      }
    }
  }

  @Test
  void aStaleDiskThatStartedAloneDoesNotEraseNewerShards() throws IOException {
    PoolFixture its = new PoolFixture(1, 2, 40).open();
    its.create("a");
    its.settleAndCrash();
    its.tryOpen(its.mediumsWithout(1));
    assertThat(its.on.write(its.replica("a"), 0, 10)).isEqualTo(Result.OK);
    its.settleAndCrash();
    its.tryOpen(its.mediumsWithout(0)).settleAndCrash();
    its.tryOpen(its.mediumsWithout(0)).settleAndCrash();

    its.tryOpen(its.mediums);
    assertThat(its.on.read(its.replica("a"), 0, 1).versions()).containsExactly(10);
  }

  @Test
  void aStaleDiskWithLeftoversOfAMoveDoesNotEraseNewerShards() throws IOException {
    for (int steps = 4; steps < 40; steps++) {
      PoolFixture its = endedInTheSwitch(1, 2, steps);
      its.tryOpen(its.mediumsWithout(to));
      assertThat(its.on.write(its.replica("a"), PoolFixture.SHARD_BLOCKS, 20)).isEqualTo(Result.OK);
      its.settleAndCrash();
      its.tryOpen(its.mediumsWithout(from)).settleAndCrash();

      its.tryOpen(its.mediums);
      assertThat(its.on.read(its.replica("a"), 0, PoolFixture.SHARD_BLOCKS + 1).versions())
          .as("%s steps", steps)
          .startsWith(10)
          .endsWith(20);
    }
  }
}
