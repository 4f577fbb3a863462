package io.ashlar.sim;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ashlar.block.BlockRun;
import io.ashlar.block.Runs;
import io.ashlar.model.Address;
import io.ashlar.model.ComparisonProgress;
import io.ashlar.model.ComparisonProgress.Side;
import io.ashlar.model.DivergenceRules;
import io.ashlar.model.Snapshot;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Comparisons of replicas, and the repair of those that differ. */
final class DivergenceTest {
  private static final ComparisonProgress START = ComparisonProgress.start(1, List.of(1L, 2L));

  private final LiveCluster cluster =
      new LiveCluster(new SimRng(1), DiskProfile.CLOUD, LinkProfile.GIGABIT, 0);
  private LiveVolume volume = cluster.volume(2);

  private void write(long block, int count) {
    volume.write(block, count);
    volume.awaitRequests(10);
  }

  /** The replica silently loses these blocks. */
  private void forget(int node, long address, int count) {
    cluster.pass(6);
    BlockRun holes = Runs.unmapped(address, count);
    volume.store(cluster.node(node)).replace(holes, Long.MAX_VALUE, _ -> {});
    cluster.pass(1);
  }

  private ComparisonProgress compare() {
    cluster.await("a comparison", 60, () -> volume.compare(START).isFinished());
    return volume.compare(START);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1, 2, 3, 4, 5, 6, 7})
  void divergenceIsFoundAndRepaired(long seed) {
    assertThatCode(() -> Liveness.run(Workload.DIVERGENCE.seed(seed))).doesNotThrowAnyException();
  }

  @Test
  void aHoleBeforeALaterWriteMayBeADiscardAndCountsAgainstBothSides() {
    write(0, 8);
    forget(0, 0, 1);
    forget(1, 4, 3);

    ComparisonProgress found = compare();

    assertThat(found.sides()).containsExactly(new Side(1, 4, true), new Side(2, 4, true));
    assertThat(found.certainReplica()).isEmpty();
  }

  @Test
  void eachSideCountsWhatOnlyTheOtherHas() {
    for (long extent = 0; extent < 4; extent++) {
      write(extent * EXTENT_BLOCKS, 1);
    }
    write(4L * EXTENT_BLOCKS, 1);
    for (long extent = 0; extent < 4; extent++) {
      forget(extent == 0 ? 0 : 1, extent * EXTENT_BLOCKS, 1);
    }

    ComparisonProgress found = compare();

    assertThat(found.sides()).containsExactly(new Side(1, 1, true), new Side(2, 3, true));
    assertThat(found.certainReplica()).isEmpty();
  }

  @Test
  void aReplicaWithLaterWritesIsNoEarlierState() {
    write(0, 1);
    write(EXTENT_BLOCKS, 1); // in another extent, so that the hole cannot be a discard
    forget(1, 0, 1);

    assertThat(compare().certainReplica()).isEmpty();
  }

  @Test
  void aDifferenceInASnapshotAloneIsFound() {
    write(0, 2);
    Snapshot snapshot = volume.snapshot(1);
    write(0, 2);
    forget(1, Address.of(snapshot.number(), 0), 1);

    ComparisonProgress found = compare();

    assertThat(found.differingBlocks()).isEqualTo(1);
    assertThat(found.volumeBlocks()).isZero();
  }

  @Test
  void writesInFlightAreNoDifference() {
    cluster.node(1).disk.slow(50);
    for (int round = 1; round <= 20; round++) {
      ComparisonProgress progress = ComparisonProgress.start(round, START.replicas());
      for (int step = 0; !progress.isFinished(); step++) {
        assertThat(step).isLessThan(5_000);
        volume.write(step % EXTENT_BLOCKS, 1);
        progress = volume.compare(progress);
        cluster.events.runUntil(cluster.events.now() + LiveCluster.SECOND / 2_000);
      }
      assertThat(progress.differs()).isFalse();
      volume.awaitRequests(60);
    }
  }

  @Test
  void aRepairReachesTheSnapshotThatALinkedCloneReads() {
    write(0, 4);
    forget(1, 0, 1);
    LiveVolume clone = volume.linkedClone(volume.snapshot(1));
    volume.detach();

    volume.change(old -> DivergenceRules.keeping(old, 1));
    volume.attach(cluster.node(0));
    cluster.await("a resync", 60, () -> volume.isInSync(cluster.node(1)));
    cluster.await("a resync", 60, () -> clone.isInSync(cluster.node(1)));
    cluster.pass(5);

    assertThatCode(volume::verify).doesNotThrowAnyException();
    assertThatCode(clone::verify).doesNotThrowAnyException();
    assertThat(clone.readsSourceOn(cluster.node(1))).isTrue();
  }

  @Test
  void aRepairReachesTheBlocksThatALinkedCloneInherits() {
    write(0, 4);
    forget(1, 0, 1);
    volume = volume.linkedClone(volume.snapshot(1));
    assertThat(compare().differingBlocks()).isEqualTo(1);
    volume.detach();

    volume.change(old -> DivergenceRules.keeping(old, 1));
    volume.attach(cluster.node(0));
    cluster.await("a resync", 60, () -> volume.isInSync(cluster.node(1)));

    assertThatCode(volume::verify).doesNotThrowAnyException();
  }

  @Test
  void aScatteredTerabyteIsComparedAcrossCoordinatorsWithoutReadingData() {
    int extents = 600;
    for (long i = 0; i < extents; i++) {
      volume.write(i * (LiveVolume.BLOCKS / extents), 1);
    }
    volume.awaitRequests(60);
    forget(1, LiveVolume.BLOCKS / extents * (extents - 1), 1);
    long readBefore = cluster.node(1).disk.readBytes();

    ComparisonProgress progress = START;
    int coordinators = 0;
    while (!progress.isFinished()) {
      assertThat(++coordinators).isLessThan(50);
      volume.detach();
      volume.attach(cluster.node(0));
      var _ = volume.compare(progress);
      cluster.events.runUntil(cluster.events.now() + LiveCluster.SECOND / 50);
      progress = volume.compare(progress);
    }

    assertThat(coordinators).isGreaterThan(3);
    assertThat(progress.differingBlocks()).isEqualTo(1);
    assertThat(cluster.node(1).disk.readBytes()).isEqualTo(readBefore);
  }

  @Test
  void identicalReplicasExchangeOnlyDigests() {
    Liveness.fill(volume, 4_096, 1); // every extent of 1 GiB
    volume.snapshot(1);
    Liveness.fill(volume, 100, 2);

    assertThat(compare().differs()).isFalse();

    assertThat(cluster.extentsDescribed).isZero();
    assertThat(cluster.comparisonBytes).isBetween(1L, 20L << 10);
  }
}
