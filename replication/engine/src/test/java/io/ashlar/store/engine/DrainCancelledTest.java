package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A disk that was to be emptied stays after all: what it has stays too. */
class DrainCancelledTest {
  private static final int SHARDS = 6;

  /** The move that goes on is given up by a resync; the next volume's turn would come then. */
  @Test
  void nothingIsLostWhenTheMoveIsGivenUpLater() {
    for (int seed = 0; seed < 20; seed++) {
      PoolFixture its = new PoolFixture(seed, 2, 100).open();
      for (String volume : List.of("a", "b")) {
        its.writeShards(its.create(volume), SHARDS, 10);
      }
      long disk = its.pool.stores().get(seed % 2).identity().diskId();
      List<Result> drained = new ArrayList<>();
      its.pool.drain(disk, drained::add);
      its.on.step();
      its.on.step();
      its.pool.stays(disk);
      ReplicaStore first = its.replica("a");
      its.on.replace(first, its.on.data(first, 3, 50), Long.MAX_VALUE);
      its.on.settle();
      assertThat(drained).containsExactly(Result.OK);
      for (String volume : List.of("a", "b")) {
        for (int shard = 0; shard < SHARDS; shard++) {
          long block = (long) shard * PoolFixture.SHARD_BLOCKS;
          assertThat(its.on.read(its.replica(volume), block, 1).versions())
              .as("seed %s, shard %s of volume %s", seed, shard, volume)
              .contains(10 + shard);
        }
      }
    }
  }

  /** Whoever cancels and orders it again is not told that it is over since it was cancelled. */
  @Test
  void oneThatIsWantedAgainGoesOn() {
    for (int seed = 0; seed < 20; seed++) {
      PoolFixture its = new PoolFixture(seed, 2, 100).open();
      its.writeShards(its.create("a"), SHARDS, 10);
      long disk = its.pool.stores().getFirst().identity().diskId();
      List<Result> drained = new ArrayList<>();
      its.pool.drain(disk, drained::add);
      boolean stays = false;
      while (drained.isEmpty()) {
        stays = !stays;
        if (stays) {
          its.pool.stays(disk);
        } else {
          its.pool.drains(disk);
        }
        its.on.step();
      }
      assertThat(stays || its.pool.shardsOn(disk) == 0).as("seed %s", seed).isTrue();
    }
  }
}
