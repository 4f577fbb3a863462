package io.ashlar.protocol.replica;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Snapshot;
import io.ashlar.protocol.ReplicaSession;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.wire.Comparison;
import io.ashlar.wire.Message.Outcome;
import io.ashlar.wire.Sweep;

/**
 * The read-only requests of a resync: lists changed extents (I14), describes and locates their
 * blocks, and computes digests. Loop thread only.
 */
public final class ResyncSource {

  private final ReplicaStatus status;
  private final ReplicaStore store;
  private final BlockIo blockIo;

  public ResyncSource(ReplicaStatus status, ReplicaStore store, BlockIo blockIo) {
    this.status = status;
    this.store = store;
    this.blockIo = blockIo;
  }

  public void listChanges(ReplicaSession session, Sweep.ListChanges list) {
    long above = list.aboveVersion();
    store.changes(
        above,
        list.fromExtent(),
        (result, page) -> {
          if (result != Result.OK || !store.isComplete()) {
            session.done(list.request(), Outcome.FAILED, 0);
            return;
          }
          long beyond = store.blocksNearChanges(above, page.end());
          long mapped = store.mappedBlocks();
          Sweep.Sizes sizes =
              new Sweep.Sizes(
                  mapped + store.snapshotBlocks(),
                  mapped == 0
                      ? Blocks.BLOCK_BYTES
                      : Math.min(Blocks.BLOCK_BYTES, store.storedBytes() / mapped),
                  store.blocksNearChanges(above, list.fromExtent()) - beyond,
                  beyond);
          session.send(new Sweep.Changes(list.request(), store.highestVersion(), page, sizes));
        });
  }

  /** Describes an extent once all earlier requests are applied. */
  public void describe(ReplicaSession session, Sweep.Describe describe) {
    int settled = settledSnapshot(describe.appliedBelow());
    blockIo.afterEarlier(() ->
        store.layers(
            describe.extent(),
            describe.sinceVersion(),
            (result, layers) -> {
              if (result != Result.OK || layers.hasLostBlocks()) {
                session.done(describe.request(), Outcome.FAILED, 0);
              } else {
                session.send(
                    new Sweep.Described(
                        describe.request(), store.highestVersion(), settled, layers));
              }
            }));
  }

  public void locate(ReplicaSession session, Sweep.Locate locate) {
    long first = locate.extent() * EXTENT_BLOCKS;
    if (blocksIn(first) == 0) {
      session.done(locate.request(), Outcome.REFUSED, 0);
      return;
    }
    store.positions(
        first,
        (result, positions) -> {
          if (result == Result.OK) {
            session.send(
                new Sweep.Located(
                    locate.request(),
                    store.bulkBudget().cachedExtents(),
                    positions.only(locate.mask())));
          } else {
            session.done(locate.request(), Outcome.FAILED, 0);
          }
        });
  }

  public void compare(ReplicaSession session, Comparison.Compare compare) {
    new DigestScan(store, session, compare).start();
  }

  /** After a reconnect, a snapshot is announced before the writes that it contains are resent. */
  private int settledSnapshot(long appliedBelow) {
    long received =
        Math.max(appliedBelow - 1, Math.max(blockIo.watermark(), blockIo.highestReceived()));
    return store.snapshots().reversed().stream()
        .filter(it -> it.version() <= received)
        .findFirst()
        .map(Snapshot::number)
        .orElse(0);
  }

  private int blocksIn(long firstBlock) {
    ReplicaMeta meta = status.meta();
    long end = Blocks.blocksIn(meta.sizeBytes());
    return (int) Math.max(0, Math.min(EXTENT_BLOCKS, end - Address.block(firstBlock)));
  }
}
