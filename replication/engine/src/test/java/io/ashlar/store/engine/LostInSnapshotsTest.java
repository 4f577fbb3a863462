package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockKind;
import io.ashlar.model.Address;
import io.ashlar.model.Snapshot;
import io.ashlar.runtime.SnapshotBlocks;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.map.VolumeMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Of blocks that are lost no snapshot may say that there was nothing. */
final class LostInSnapshotsTest {
  private static final Snapshot OLDER = new Snapshot(1, 100);
  private static final Snapshot NEWER = new Snapshot(2, 200);

  @Test
  void snapshotsThatAreGivenUpHandOnWhatIsLost() {
    StoreFixture fixture = new StoreFixture(1, 60).format().open();
    ReplicaStore replica = fixture.create("v");
    fixture.write(replica, 5, 50);
    fixture.keepSnapshots(replica, List.of(OLDER));
    fixture.keepSnapshots(replica, List.of(OLDER, NEWER));
    fixture.store.checkpoint();
    fixture.settle();
    long leaf = StoreProbe.leafOffset(replica, 5).orElseThrow();
    fixture.reopen();
    fixture.medium.flipBit(leaf + 40, 0);
    replica = fixture.replica("v");
    fixture.trim(replica, 0, 64, 300);
    assertThat(kindIn(fixture, replica, OLDER)).isEqualTo(BlockKind.CORRUPT);
    fixture.keepSnapshots(replica, List.of(OLDER));
    fixture.settle();
    assertThat(kindIn(fixture, replica, OLDER)).isEqualTo(BlockKind.CORRUPT);
  }

  private static BlockKind kindIn(StoreFixture fixture, ReplicaStore replica, Snapshot snapshot) {
    return fixture.read(replica, Address.of(snapshot.number(), 5), 1).kinds()[0];
  }

  /** Otherwise an incremental backup would silently keep the older content. */
  @Test
  void aBlockThatIsLostInBothSnapshotsCountsAsChanged() {
    StoreFixture fixture = new StoreFixture(1, 60).format().open();
    ReplicaStore replica = fixture.create("v");
    fixture.keepSnapshots(replica, List.of(OLDER));
    fixture.write(replica, 5, 150);
    fixture.keepSnapshots(replica, List.of(OLDER, NEWER));
    fixture.store.checkpoint();
    fixture.settle();
    long leaf = StoreProbe.leafOffset(replica, 5).orElseThrow();
    fixture.reopen();
    fixture.medium.flipBit(leaf + 40, 0);
    replica = fixture.replica("v");
    assertThat(kindIn(fixture, replica, OLDER)).isEqualTo(BlockKind.CORRUPT);
    assertThat(kindIn(fixture, replica, NEWER)).isEqualTo(BlockKind.CORRUPT);

    List<SnapshotBlocks.Range> changed = new ArrayList<>();
    SnapshotBlocks.list(
        replica,
        NEWER.number(),
        Optional.of(OLDER),
        0,
        page -> changed.addAll(page.orElseThrow().ranges()));
    fixture.settle();
    assertThat(changed).containsExactly(new SnapshotBlocks.Range(0, 64));
  }

  @Test
  void aTrimPassesALostInteriorPageToTheSnapshot() {
    StoreFixture store = new StoreFixture(1, 24).format().open();
    store.write(store.create("v"), 0, 10);
    store.store.checkpoint();
    store.settle();
    long page = StoreProbe.midOffset(store.replica("v"), 0).orElseThrow();
    store.reopen();
    store.medium.flipBit(page + 20, 0);
    assertThat(store.read(store.replica("v"), 0, 1).kinds()).containsExactly(BlockKind.CORRUPT);
    store.keepSnapshots(store.replica("v"), List.of(new Snapshot(1, 20)));
    store.store.checkpoint();
    store.reopen();

    store.trim(store.replica("v"), 0, VolumeMap.EXTENTS_IN_NODE * 64L, 30);
    assertThat(store.read(store.replica("v"), Address.of(1, 0), 1).kinds())
        .containsExactly(BlockKind.CORRUPT);
  }
}
