package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockRun;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.model.Snapshot;
import io.ashlar.sim.SimJournal;
import io.ashlar.store.ReplicaStore;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class SnapshotMergeCrashTest {
  private static final int BLOCKS = 4;

  /** A power loss keeps or drops segments independently, so one ends at each step of the merge. */
  @Test
  void anOlderSnapshotSurvivesAPowerLossWhileANewerOneIsMerged() {
    for (int padding = 1; padding <= StoreFixture.SEGMENT_BYTES / Blocks.BLOCK_BYTES; padding++) {
      crashDuringMerge(padding);
    }
  }

  private static void crashDuringMerge(int paddingBlocks) {
    StoreFixture fixture = new StoreFixture(1, 16).format().open();
    ReplicaStore replica = fixture.create("v");
    long[] versions = LongStream.rangeClosed(1, BLOCKS).toArray();
    fixture.write(replica, 0, versions);
    Snapshot older = new Snapshot(1, BLOCKS);
    fixture.keepSnapshots(replica, List.of(older, new Snapshot(2, BLOCKS)));
    fixture.write(replica, 0, LongStream.of(versions).map(it -> it + BLOCKS).toArray());
    fixture.write(replica, 1000, LongStream.range(1000, 1000 + paddingBlocks).toArray());
    fixture.sync(replica);
    fixture.settle();

    SimJournal journal = fixture.medium.record();
    fixture.keepSnapshots(replica, List.of(older));
    fixture.settle();

    for (int point = 0; point <= journal.size(); point++) {
      for (int outcome = 0; outcome < 40; outcome++) {
        StoreFixture after = new StoreFixture(1, journal.powerLossAt(point, fixture.rng)).open();
        BlockRun found = after.read(after.replica("v"), Address.of(1, 0), BLOCKS);
        assertThat(found.versions()).as("at point %s", point).isEqualTo(versions);
      }
    }
  }
}
