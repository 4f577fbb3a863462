package io.ashlar.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ashlar.store.ReplicaStore;
import org.junit.jupiter.api.Test;

/**
 * A trim has reached one replica and no other, as when its coordinator dies. A resync undoes it.
 */
final class StrayTrimTest {
  private final LiveCluster cluster =
      new LiveCluster(new SimRng(1), DiskProfile.CONSUMER_SSD, LinkProfile.GIGABIT, 0);
  private final LiveNode away = cluster.node(1);

  @Test
  void theErasedDataReturnsAndTheEmptySpaceIsSkipped() {
    int extents = 1_500; // more than one page
    LiveVolume volume = cluster.volume(2);
    Liveness.fill(volume, extents, 1);

    trimOneReplicaAndResync(volume);

    assertThat(cluster.extentsDescribed).isLessThan(3L * extents);
  }

  @Test
  void aSnapshotAndALinkedCloneKeepTheirData() {
    LiveVolume source = cluster.volume(2);
    Liveness.fill(source, 4, 8);
    LiveVolume clone = source.linkedClone(source.snapshot(1));

    trimOneReplicaAndResync(clone);
    trimOneReplicaAndResync(source);
  }

  private void trimOneReplicaAndResync(LiveVolume volume) {
    for (int i = 0; i < 2; i++) { // moves the durable version past the data
      Liveness.fill(volume, 1, 1);
      cluster.pass(10);
    }
    ReplicaStore store = volume.store(away);
    store.applyRangeIfNewer(0, LiveVolume.BLOCKS, store.highestVersion() + 1, _ -> {});
    cluster.pass(2);
    away.kill();
    Liveness.fill(volume, 1, 1);
    assertThat(volume.isInSync(away)).isFalse();

    away.start();
    cluster.await("a resync", 120, () -> volume.isInSync(away));

    assertThatCode(volume::verify).doesNotThrowAnyException();
  }
}
