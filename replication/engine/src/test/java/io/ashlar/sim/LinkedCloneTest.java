package io.ashlar.sim;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ashlar.model.Address;
import io.ashlar.model.MembershipRules;
import io.ashlar.model.Snapshot;
import io.ashlar.store.engine.StoreProbe;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of linked clones (I32, I33), on the production store and protocol. */
final class LinkedCloneTest {
  private static final int ALL = Integer.MAX_VALUE;
  private static final int EXTENTS = 8;

  private final LiveCluster cluster = cluster(1, DiskProfile.CONSUMER_SSD);
  private final LiveNode first = cluster.node(0);
  private final LiveNode second = cluster.node(1);
  private final LiveVolume source = cluster.volume(2);
  private Snapshot image;
  private LiveVolume clone;

  private static LiveCluster cluster(long seed, DiskProfile disk) {
    return new LiveCluster(new SimRng(seed), disk, LinkProfile.GIGABIT, 0);
  }

  @BeforeEach
  void cloneAnImage() {
    Liveness.fill(source, EXTENTS, EXTENT_BLOCKS);
    image = source.snapshot(ALL);
    clone = source.linkedClone(image);
  }

  private void write(long block, int count) {
    clone.write(block, count);
    clone.awaitRequests(10);
  }

  private void trim(long block, long count) {
    clone.trim(block, count);
    clone.awaitRequests(60);
  }

  /** Leaves blocks that are inherited, trimmed and rewritten in successive views. */
  private void diverge() {
    clone.snapshot(ALL);
    trim(3, 2 * EXTENT_BLOCKS);
    clone.snapshot(ALL);
    write(0, 8);
  }

  private static void assertContent(LiveVolume volume) {
    assertThatCode(volume::verify).doesNotThrowAnyException();
  }

  private long ownBlocks(LiveNode node) {
    return clone.store(node).mappedBlocks() + clone.store(node).snapshotBlocks();
  }

  private void awaitInSync(LiveVolume volume, LiveNode node) {
    cluster.await("a resync", 60, () -> volume.isInSync(node));
    cluster.pass(1);
  }

  @Test
  void trimmedBlocksStayHidden() {
    trimUnderSnapshots(5);
  }

  @Test
  void trimmedExtentsStayHidden() {
    trimUnderSnapshots(2 * EXTENT_BLOCKS);
  }

  @Test
  void trimmedGigabytesStayHidden() {
    trimUnderSnapshots(1 << 20);
  }

  private void trimUnderSnapshots(long blocks) {
    clone.snapshot(ALL);
    trim(0, blocks);
    clone.snapshot(ALL);
    Snapshot holder = clone.snapshot(ALL);
    trim(0, blocks);
    clone.snapshot(ALL);
    write(0, 8);
    assertContent(clone);

    clone.change(old -> MembershipRules.withoutSnapshot(old, holder.number()));
    cluster.pass(3);
    second.kill();
    second.start();
    cluster.pass(10);
    assertContent(clone);
    assertThat(ownBlocks(second)).isEqualTo(8);
  }

  @Test
  void aResyncKeepsTheLink() {
    second.kill();
    source.write(0, 4);
    diverge();
    second.start();
    awaitInSync(clone, second);

    assertContent(clone);
    assertThat(ownBlocks(second)).isEqualTo(8);
  }

  @Test
  void aResyncKeepsTheTombstoneOfASnapshotThatItDoesNotCompare() {
    trim(0, 4);
    clone.snapshot(ALL);
    for (int i = 0; i < 2; i++) { // moves the durable version past the snapshot
      write(EXTENT_BLOCKS, 1);
      cluster.pass(10);
    }
    second.kill();
    write(0, 4);
    clone.snapshot(ALL);
    trim(0, 4);
    second.start();
    awaitInSync(clone, second);
    write(0, 4);

    assertContent(clone);
    assertThat(clone.readsSourceOn(second)).isTrue();
  }

  @Test
  void aRebuildBesideTheSourceComparesOnlyWhatChanged() {
    LiveNode third = cluster.node(2);
    diverge();
    source.addReplica(third);
    awaitInSync(source, third);
    cluster.extentsDescribed = 0;
    clone.addReplica(third);
    awaitInSync(clone, third);

    assertContent(clone);
    assertThat(ownBlocks(third)).isEqualTo(8);
    assertThat(cluster.extentsDescribed).isEqualTo(3);
  }

  @Test
  void aReplicaThatLosesItsSourceBecomesAFullCopy() {
    diverge();
    cluster.pass(10);
    second.host.delete(source.id(), 1, _ -> {});
    cluster.await("unlinking", 30, () -> !clone.readsSourceOn(second));
    awaitInSync(clone, second);

    assertContent(clone);
    assertThat(ownBlocks(second)).isEqualTo(EXTENTS * EXTENT_BLOCKS + 8);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIdleCloneStaysCompleteWhileItsSourceCatchesUp(boolean missesASnapshot) {
    clone.detach();
    second.kill();
    if (missesASnapshot) {
      source.snapshot(ALL);
    }
    Liveness.fill(source, EXTENTS, EXTENT_BLOCKS);
    second.start();
    cluster.await("the catch-up", 60, () -> source.store(second).meta().incomplete().isPresent());
    first.losePower();
    cluster.pass(5);

    assertThat(source.isInSync(second)).isFalse();
    assertThat(clone.store(second).isComplete()).isTrue();
    clone.attach(second);
    write(0, 1);
    assertContent(clone);
  }

  @Test
  void clonesStayReadableWhileTheirSourceIsWrittenAndResyncs() {
    assertThat(LongStream.range(0, 3))
        .allSatisfy(seed -> Liveness.run(Workload.FAMILIES.seed(seed)));
  }

  @Test
  void aSourceThatIsBeingRebuiltIsNotRead() {
    LiveNode third = cluster.node(2);
    source.addReplica(third);
    cluster.await("the empty snapshot", 10, () -> source.store(third).snapshots().contains(image));
    source.cloneOn(third, image);
    cluster.pass(1);

    assertThat(third.host.volumes()).containsExactly(source.id());
  }

  @Test
  void flatteningFillsTheSnapshotsToo() {
    diverge();
    LiveVolume child = clone.linkedClone(clone.snapshot(ALL));
    first.host.startHydration(clone.id());
    for (int i = 0; i < EXTENTS; i++) {
      write((long) i * EXTENT_BLOCKS + 20, 1);
    }
    cluster.await("flattening", 30, () -> !clone.readsSourceOn(first));

    assertContent(clone);
    assertContent(child);
    assertThat(ownBlocks(first)).isEqualTo(EXTENTS * EXTENT_BLOCKS + ownBlocks(second));
  }

  @Test
  void aSourceKeepsASnapshotThatItsRecordHasLostUntilTheCloneIsFlat() {
    clone.detach();
    second.kill();
    Liveness.fill(source, 1, 1);
    source.change(old -> MembershipRules.withoutSnapshot(old, image.number()));
    second.start();
    cluster.pass(30);
    assertThat(clone.store(first).storedBytes() + clone.store(second).storedBytes())
        .as("copied unasked")
        .isZero();
    assertContent(clone);

    second.host.startHydration(clone.id());
    awaitInSync(source, second);

    assertContent(clone);
    assertThat(clone.readsSourceOn(second)).isFalse();
  }

  @Test
  void aRollbackRestoresInheritedBlocksAndHoles() {
    trim(0, 2);
    Snapshot before = clone.snapshot(ALL);
    diverge();
    clone.detach();
    clone.change(old -> MembershipRules.rollingBack(old, before.number()));
    clone.attach(first);
    clone.expectContentOf(before);

    assertContent(clone);
    assertThat(clone.readsSourceOn(first)).isTrue();
  }

  private void corrupt(LiveNode node, long block) {
    cluster.pass(10);
    node.disk.medium().flipBit(StoreProbe.offset(source.store(node), block).orElseThrow(), 1);
    node.kill(); // forgets the write-back buffer's copy
    node.start();
  }

  @Test
  void oneCloneRepairsASharedBlockForAll() {
    source.detach();
    clone.detach();
    corrupt(first, 5);
    clone.attach(first);
    clone.readAndVerify(0, 8);
    cluster.pass(5);

    assertThat(clone.store(first).storedBytes()).isZero();
    assertContent(source);
  }

  @Test
  void aLostSharedBlockIsReportedByTheClonesThatReadIt() {
    LiveVolume untouched = source.linkedClone(image);
    LiveVolume inSnapshot = source.linkedClone(image);
    inSnapshot.snapshot(ALL);
    inSnapshot.write(5, 1);
    write(5, 1);
    List.of(source, clone, untouched, inSnapshot).forEach(LiveVolume::detach);
    corrupt(first, 5);
    source.store(first).read(5, 1, (_, run) -> run.release());
    cluster.pass(5);

    assertThat(untouched.store(first).corruptBlocks()).containsExactly(5L);
    assertThat(inSnapshot.store(first).corruptBlocks()).containsExactly(Address.of(1, 5));
    assertThat(clone.store(first).corruptBlocks()).isEmpty();
  }

  @Test
  void aSweepToleratesWritesSnapshotsAndFlattening() {
    assertThat(LongStream.range(0, 3))
        .allSatisfy(seed ->
            new SweepChurn(cluster(seed, DiskProfile.HDD)).linked(1 + (int) (seed % 3)).run());
  }
}
