package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.SpaceUse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the pool keeps on its own loop while a store runs on a disk loop. */
final class OffloadedPartTest {
  private static final long SECOND = 1_000_000_000;

  private final PoolFixture fixture = new PoolFixture(1, 1, 200).withDiskLoops().open();
  private final StoreFixture on = fixture.on;
  private final ReplicaStore replica = fixture.create("v");

  @BeforeEach
  void offload() {
    assertThat(on.write(replica, 0, 1)).isEqualTo(Result.OK);
    fixture.pool.stores().getFirst().strand().noteHeavyRequest();
  }

  @Test
  void spaceThatWasReservedAheadReturns() {
    assertThat(replica.reserve(1, SpaceUse.GROWTH)).isTrue();
    assertThat(fixture.pool.space().reservedBytes()).isGreaterThan(4096);

    on.pass(SECOND);
    assertThat(fixture.pool.space().reservedBytes()).isEqualTo(4096);
  }

  @Test
  void aDiskGrantsAsMuchAsWithoutADiskLoop() {
    ReplicaStore direct = new PoolFixture(1, 1, 200).open().create("v");

    assertThat(reserveAll(replica) + 1).as("one block is written").isEqualTo(reserveAll(direct));
  }

  private static int reserveAll(ReplicaStore replica) {
    int blocks = 0;
    while (blocks < 1 << 20 && replica.reserve(1, SpaceUse.GROWTH)) {
      blocks++;
    }
    return blocks;
  }

  @Test
  void progressReachesTheDiskBeforeTheNextCall() {
    replica.noteProgress(1, 1);
    // A write would reserve space first, and that query carries the progress too.
    assertThat(on.trim(replica, 0, 1, 2)).isEqualTo(Result.OK);
    assertThat(on.sync(replica)).isEqualTo(Result.OK);

    fixture.losePower();
    assertThat(fixture.open().replica("v").meta().durableVersion()).isOne();
  }

  @Test
  void theHighestVersionIncludesEveryCompletedWrite() {
    assertThat(on.write(replica, 1, 7)).isEqualTo(Result.OK);

    assertThat(replica.highestVersion()).isEqualTo(7);
  }
}
