package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.Blocks;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A shard may be on its way for minutes: nobody waits for that. */
class WritesWhileMovingTest {
  private static final int SHARD = PoolFixture.SHARD_BLOCKS;

  /** A trim is about the shard that moves and about new ones; then another new one is written. */
  @Test
  void whatIsNewHasItsPlaceBeforeTheMoveIsOver() {
    for (int seed = 0; seed < 20; seed++) {
      PoolFixture its = new PoolFixture(seed, 3, 60).open();
      ReplicaStore replica = its.create("a");
      its.writeShards(replica, 1, 10);
      its.on.write(replica, Blocks.EXTENT_BLOCKS, 11);
      int from = its.diskOf(replica, 0);
      its.disks.get(from).delayNextRead(3_000_000_000L);
      List<Result> drained = new ArrayList<>();
      its.pool.drain(its.pool.stores().get(from).identity().diskId(), drained::add);
      List<Result> written = new ArrayList<>();
      replica.applyRangeIfNewer(SHARD - 3, 2 * SHARD, 20, written::add);
      replica.applyIfNewer(its.on.data(replica, 5L * SHARD, 21), false, written::add);
      its.on.pass(1_000_000_000L);
      assertThat(written).as("seed %s", seed).containsExactly(Result.OK, Result.OK);
      its.on.settle();
      assertThat(drained).containsExactly(Result.OK);
      assertThat(its.on.read(replica, SHARD - 3, 1).versions()).contains(20);
      assertThat(its.on.read(replica, 0, 1).versions()).contains(10);
    }
  }
}
