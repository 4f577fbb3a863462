package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.budget.NodeBudget;
import io.ashlar.model.Blocks;
import io.ashlar.sim.DiskProfile;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** When a disk rewrites scattered data that nothing has scanned. */
final class IdleDefragmentationTest {
  private static final int BLOCKS = 128;
  private static final int SEGMENTS = 64;

  private final StoreFixture fixture = new StoreFixture(1, SEGMENTS);
  private ReplicaStore replica;
  private long version = 10;

  private void open(DiskProfile profile) {
    NodeBudget withClock =
        new NodeBudget() {
          @Override
          public long nanos() {
            return fixture.events.now();
          }
        };
    fixture.options = fixture.options.within(withClock, 1 << 20);
    fixture.hardware = disk -> disk.profile(profile);
    replica = fixture.format().open().create("v");
    scatter();
  }

  private void scatter() {
    for (int i = 0; i < BLOCKS; i++) {
      assertThat(fixture.write(replica, i * 37 % BLOCKS, ++version)).isEqualTo(Result.OK);
    }
  }

  private void read(int requests) {
    for (int i = 0; i < requests; i++) {
      replica.read(i % BLOCKS, 1, (_, run) -> run.release());
    }
  }

  /** Returns the blocks that were rewritten meanwhile. */
  private long pass(int seconds, int readsPerSecond) {
    long before = fixture.store.counters().defragmentedBlocks();
    for (int i = 0; i < seconds; i++) {
      fixture.store.tick();
      read(readsPerSecond);
      fixture.pass(TimeUnit.SECONDS.toNanos(1));
    }
    return fixture.store.counters().defragmentedBlocks() - before;
  }

  @Test
  void itWaitsForAQuietMinuteAndThenComesToRest() {
    open(DiskProfile.CLOUD);
    assertThat(pass(70, 70)).isZero();
    assertThat(pass(55, 1)).isZero();
    assertThat(pass(10, 1)).isEqualTo(BLOCKS);

    long reads = fixture.disk.reads();
    assertThat(pass(1_300, 0)).isZero();
    assertThat(fixture.disk.reads()).isEqualTo(reads);
  }

  @Test
  void aFastDiskIsLeftAlone() {
    open(DiskProfile.NVME);
    pass(70, 70);
    assertThat(pass(120, 0)).isZero();
  }

  @Test
  void laterRoundsFindNewChangesAndKeepToTheWearBudget() {
    open(DiskProfile.CLOUD);
    long budget = SEGMENTS * StoreFixture.SEGMENT_BYTES / Blocks.BLOCK_BYTES / 4;
    long rewritten = 0;
    for (int round = 0; round < 6; round++) {
      rewritten += pass(600, 0);
      scatter();
    }
    assertThat(rewritten).isBetween(budget / 2, budget);
  }

  @Test
  void copiedBlocksAreFoundDespiteTheirOldVersions() {
    open(DiskProfile.CLOUD);
    assertThat(pass(70, 0)).isEqualTo(BLOCKS);
    for (int i = 0; i < BLOCKS; i++) {
      replica.replace(fixture.data(replica, i * 37 % BLOCKS, 5), Long.MAX_VALUE, _ -> {});
    }
    assertThat(pass(600, 0)).isEqualTo(BLOCKS);
  }
}
