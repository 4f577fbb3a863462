package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ashlar.sim.SimJournal;
import io.ashlar.sim.SimRng;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.schedule.ForwardingDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Writes fill several segments during each sync, and overtake the witnesses that wait for it. */
final class SlowSyncTest {
  private static final long MILLISECOND = 1_000_000;
  private static final int WRITES = 100;

  /** With two batches in a segment, a power loss often keeps the later one whole. */
  private static final int BLOCKS = 13;

  private final StoreFixture fixture = new StoreFixture(1, 96).format();

  @Test
  void aPowerLossNeverRefusesTheDisk() {
    fixture.between =
        disk ->
            new ForwardingDisk(disk) {
              @Override
              public void sync(Callback done) {
                Callback late =
                    errno -> fixture.events.after(25 * MILLISECOND, () -> done.done(errno));
                fixture.events.after(25 * MILLISECOND, () -> disk.sync(late));
              }
            };
    ReplicaStore replica = fixture.open().create("v");
    SimJournal journal = fixture.medium.record();
    List<ReplicaStore.Result> results = new ArrayList<>();
    for (int i = 1; i <= WRITES; i++) {
      long[] versions = LongStream.range(i * (long) BLOCKS, (i + 1L) * BLOCKS).toArray();
      replica.applyIfNewer(fixture.data(replica, versions[0], versions), false, results::add);
      if (i % 10 == 0) {
        replica.vouch(results::add);
      }
      fixture.pass(5 * MILLISECOND);
    }
    fixture.settle();
    assertThat(results).hasSize(WRITES + WRITES / 10).containsOnly(ReplicaStore.Result.OK);

    SimRng rng = new SimRng(1);
    for (int point = 0; point <= journal.size(); point += 2) {
      StoreFixture after = new StoreFixture(point, journal.powerLossAt(point, rng));
      assertThatCode(after::tryOpen).as("point %s", point).doesNotThrowAnyException();
    }
  }
}
