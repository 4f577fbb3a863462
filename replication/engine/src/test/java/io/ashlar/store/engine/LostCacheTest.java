package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockRun;
import io.ashlar.sim.SimMedium;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.StoreOpenException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A cache device is lost with dirty data, so some of the disk's pages have gone back in time. */
final class LostCacheTest {
  private static final int BLOCKS = 200;
  private static final int ONE_BLOCK_LEAF_BYTES = 48;

  /** The protocol judges a replica by its highest version, so nothing below may be missing. */
  @Test
  void theDiskIsRefusedOrHasAPrefixOfTheWrites() {
    int refused = 0;
    int opened = 0;
    for (long seed = 1; seed <= Long.getLong("sim.seeds", 12); seed++) {
      StoreFixture fixture = new StoreFixture(seed, 64).varied().format().open();
      fixture.create("v");
      List<Integer> blockByVersion = new ArrayList<>(List.of(-1));
      write(fixture, blockByVersion, fixture.rng.nextInt(1200));
      SimMedium older = fixture.medium.copy();
      write(fixture, blockByVersion, 20 << fixture.rng.nextInt(6));
      for (int loss = 0; loss < 20; loss++) {
        StoreFixture after =
            new StoreFixture(seed, fixture.medium.withoutCache(older, fixture.rng));
        try {
          assertPrefix(after.tryOpen(), blockByVersion, seed);
          opened++;
        } catch (IOException refusal) {
          assertThat(refusal).isInstanceOf(StoreOpenException.class);
          refused++;
        }
      }
    }
    assertThat(List.of(refused, opened)).allMatch(count -> count > 10);
  }

  @Test
  void aReplicaOnSeveralDisksThatPassesForClosedHasEveryWrite() {
    int whole = 0;
    int incomplete = 0;
    for (long seed = 1; seed <= 5 * Long.getLong("sim.seeds", 12); seed++) {
      PoolFixture fixture = new PoolFixture(seed, 2, 48);
      List<Integer> blockByVersion = closeAndLoseOneCache(fixture);
      ReplicaStore replica;
      try {
        replica = fixture.tryOpen(fixture.mediums).replica("v");
      } catch (IOException refusal) {
        assertThat(refusal).isInstanceOf(StoreOpenException.class);
        continue;
      }
      if (replica.meta().incomplete().isPresent()) {
        incomplete++;
      } else {
        assertVersions(fixture.on.read(replica, 0, BLOCKS), blockByVersion, seed);
        whole++;
      }
    }
    assertThat(List.of(whole, incomplete)).allMatch(count -> count > 3);
  }

  private static List<Integer> closeAndLoseOneCache(PoolFixture fixture) {
    StoreFixture on = fixture.on;
    fixture.acceptsStale = false;
    ReplicaStore replica = fixture.open().create("v");
    on.persist(replica, replica.meta().running("boot"));
    List<Integer> blockByVersion = new ArrayList<>(List.of(-1));
    SimMedium older = null;
    for (int count : List.of(on.rng.nextInt(300), 1 + on.rng.nextInt(60))) {
      older = fixture.mediums.getFirst().copy();
      for (int i = 0; i < count; i++) {
        writeOne(on, replica, blockByVersion);
      }
      on.sync(replica);
    }
    long last = blockByVersion.size() - 1L;
    on.persist(replica, replica.meta().closedAt(last, last));
    fixture.losePower();
    fixture.mediums.set(0, fixture.mediums.getFirst().withoutCache(older, on.rng));
    return blockByVersion;
  }

  @Test
  void aPowerLossNeverRefusesTheDiskAndLeavesAPrefix() {
    for (long seed = 1; seed <= 4 * Long.getLong("sim.seeds", 12); seed++) {
      StoreFixture fixture = new StoreFixture(seed, 64).varied().format().open();
      fixture.create("v");
      List<Integer> blockByVersion = new ArrayList<>(List.of(-1));
      for (int life = 0; life < 4; life++) {
        write(fixture, blockByVersion, 5);
        long synced = blockByVersion.size() - 1L;
        fixture.disk.delaySyncs(1_000_000_000);
        for (int i = 0; i < 40; i++) {
          writeOne(fixture, fixture.replica("v"), blockByVersion);
        }
        fixture.losePower();
        fixture.open();

        int reached = (int) fixture.replica("v").highestVersion();
        assertThat((long) reached).isGreaterThanOrEqualTo(synced);
        assertPrefix(fixture, blockByVersion, seed);
        blockByVersion.subList(reached + 1, blockByVersion.size()).clear();
      }
    }
  }

  @Test
  void anIndexPageFromAnEarlierUseOfItsSegmentIsNotBelieved() {
    StoreFixture fixture = new StoreFixture(1, 64).format().open();
    fixture.create("v");
    byte[] earlier = new byte[ONE_BLOCK_LEAF_BYTES];
    fixture.medium.read(rewriteLeaf(fixture, 1), earlier);

    fixture.medium.poke(rewriteLeaf(fixture, 2), earlier);
    fixture.reopen();

    assertThat(fixture.read(fixture.replica("v"), 0, 1).isUnknown(0)).isTrue();
  }

  /** Returns the leaf's offset, which is in a new segment. */
  private static long rewriteLeaf(StoreFixture fixture, long version) {
    fixture.reopen();
    fixture.write(fixture.replica("v"), 0, version);
    fixture.store.checkpoint();
    fixture.settle();
    return StoreProbe.leafOffset(fixture.replica("v"), 0).orElseThrow();
  }

  private static void write(StoreFixture fixture, List<Integer> blockByVersion, int count) {
    for (int i = 0; i < count; i++) {
      writeOne(fixture, fixture.replica("v"), blockByVersion);
      if (fixture.rng.oneIn(200)) {
        fixture.reopen();
      } else if (fixture.rng.oneIn(10)) {
        fixture.sync(fixture.replica("v"));
      }
    }
    fixture.sync(fixture.replica("v"));
  }

  private static void writeOne(
      StoreFixture fixture, ReplicaStore replica, List<Integer> blockByVersion) {
    int block = fixture.rng.nextInt(BLOCKS);
    assertThat(fixture.write(replica, block, blockByVersion.size()))
        .isEqualTo(ReplicaStore.Result.OK);
    blockByVersion.add(block);
  }

  private static void assertPrefix(StoreFixture fixture, List<Integer> blockByVersion, long seed) {
    ReplicaStore replica = fixture.replica("v");
    List<Integer> prefix = blockByVersion.subList(0, (int) replica.highestVersion() + 1);
    assertVersions(fixture.read(replica, 0, BLOCKS), prefix, seed);
  }

  private static void assertVersions(BlockRun found, List<Integer> prefix, long seed) {
    for (int block = 0; block < BLOCKS; block++) {
      if (!found.isUnknown(block)) {
        assertThat(found.versions()[block])
            .as("seed %s, block %s", seed, block)
            .isEqualTo(Math.max(0, prefix.lastIndexOf(block)));
      }
    }
  }
}
