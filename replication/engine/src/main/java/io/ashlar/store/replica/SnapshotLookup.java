package io.ashlar.store.replica;

import io.ashlar.model.Version;
import io.ashlar.store.ReplicaStore.ReadCallback;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache.Need;
import io.ashlar.store.map.Steps;
import io.ashlar.store.map.VolumeMap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Resolves blocks of a snapshot through the chain of newer maps. Invariant: all of them are cached
 * at the moment of the lookup, because blocks can move between maps during a load. Loop thread
 * only.
 */
final class SnapshotLookup extends Steps {
  private final ReplicaContent content;
  private final ReplicaIo io;
  private final int snapshot;
  private final long firstBlock;
  private final int count;
  private final ReadCallback failed;
  private final Consumer<BlockLookup> then;
  private final List<Hold> holds = new ArrayList<>();

  /**
   * @param failed receives FAILED if the disk fails, or GONE if the snapshot does not exist
   */
  SnapshotLookup(
      ReplicaContent content,
      ReplicaIo io,
      int snapshot,
      long firstBlock,
      int count,
      ReadCallback failed,
      Consumer<BlockLookup> then) {
    this.content = content;
    this.io = io;
    this.snapshot = snapshot;
    this.firstBlock = firstBlock;
    this.count = count;
    this.failed = failed;
    this.then = then;
  }

  @Override
  protected boolean step() {
    SnapshotChain.Layer kept = content.snapshots().get(snapshot);
    if (kept == null || kept.merging()) {
      end(Result.GONE);
      return false;
    }
    VolumeMap missing = missing();
    if (missing == null) {
      then.accept(content.lookUpSnapshot(snapshot, firstBlock, count));
      release();
    } else {
      io.cache().hold(missing, firstBlock, firstBlock + count, Need.READ, Version.NONE, this::held);
    }
    return missing != null;
  }

  private VolumeMap missing() {
    for (VolumeMap map : content.snapshots().from(snapshot)) {
      if (!map.isHere(firstBlock, firstBlock + count)) {
        return map;
      }
    }
    return content.map().isHere(firstBlock, firstBlock + count) ? null : content.map();
  }

  private void held(Hold hold) {
    if (hold == null) {
      end(Result.FAILED);
    } else {
      holds.add(hold);
      stepped();
    }
  }

  private void end(Result result) {
    release();
    io.completeLater(now -> failed.done(now == Result.OK ? result : now, null));
  }

  private void release() {
    holds.forEach(Hold::release);
    holds.clear();
  }
}
