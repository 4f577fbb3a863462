package io.ashlar.store.pool;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static io.ashlar.model.Blocks.EXTENT_SHIFT;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Address;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Spread;
import io.ashlar.store.FanIn;
import io.ashlar.store.ReadAgain;
import io.ashlar.store.ReplicaStore.Callback;
import io.ashlar.store.ReplicaStore.ExtentVersions;
import io.ashlar.store.ReplicaStore.ReadCallback;
import io.ashlar.store.ReplicaStore.Result;
import java.util.List;
import java.util.Optional;

/**
 * Online migration of one shard to another disk by mirroring. Loop thread only.
 *
 * <pre>
 * MIRRORING  new writes go to both disks; waits for earlier writes
 * COPYING    copies the volume's extents, then each snapshot's, never over newer blocks
 * SWITCHING  syncs the target, then stores the new shard table, on the target first
 * DROPPING   removes the shard from the source, or from the target after an abort
 * DONE
 * </pre>
 *
 * <p>Invariant: every stored shard table names a disk with a complete copy. A resync aborts the
 * move, because it may lower versions. Deleting a snapshot restarts the copy at the one it merges
 * into.
 */
final class ShardMove {
  private enum State {
    MIRRORING,
    COPYING,
    SWITCHING,
    DROPPING,
    DONE
  }

  private final DiskPool pool;
  private final PoolReplica replica;
  private final int shard;
  private final PoolDisk from;
  private final PoolDisk to;
  private final Part source;
  private final Part target;
  private final long firstBlock;
  private final long endBlock;
  private final MovePolicy policy;
  private final Callback done;
  private final ShardPrefetch prefetch;
  private State state = State.MIRRORING;
  private Result outcome = Result.OK;

  /** A copy write to the target is in flight. */
  private boolean applying;

  /** The size of the current extent. */
  private int extentBytes;

  /** Attempts to read the current extent, if it has corrupt blocks. */
  private int reads;

  /** The snapshot whose data is being copied; 0: the volume's. */
  private int snapshot;

  /** Restart the copy at the first snapshot above this number; -1 for no restart. */
  private int copyAbove = -1;

  /**
   * @param done OK if moved, NO_SPACE if the target is full, GONE if aborted and worth retrying
   */
  ShardMove(
      DiskPool pool,
      PoolReplica replica,
      int shard,
      PoolDisk from,
      PoolDisk to,
      MovePolicy policy,
      Callback done) {
    this.pool = pool;
    this.replica = replica;
    this.shard = shard;
    this.from = from;
    this.to = to;
    this.source = replica.partOn(from);
    this.target = replica.partOn(to);
    this.firstBlock = replica.spread().firstBlock(shard);
    this.endBlock = replica.spread().endBlock(shard);
    this.policy = policy;
    this.done = done;
    this.prefetch = new ShardPrefetch(source, target, endBlock, new PrefetchHost());
  }

  /** Starts copying once all unmirrored writes have completed. */
  void start() {
    replica.afterWrites(() -> {
      if (state == State.MIRRORING) {
        state = State.COPYING;
        copyFrom(firstBlock >>> EXTENT_SHIFT);
      }
    });
  }

  PoolDisk to() {
    return to;
  }

  int shard() {
    return shard;
  }

  /** The part whose copy of the shard does not count, because the table names the other. */
  Part duplicate() {
    return replica.spread().isOn(shard, to.id()) ? source : target;
  }

  boolean involves(PoolDisk disk) {
    return disk == from || disk == to;
  }

  /** Whether writes may still reach this disk. The source remains a fallback throughout. */
  boolean mayWriteTo(PoolDisk disk) {
    return disk == from || (disk == to && isMirroring());
  }

  /** Whether a write to this shard and disk must also go to the target. */
  boolean mirrors(int its, PoolDisk disk) {
    return its == shard && disk == from && isMirroring();
  }

  private boolean isMirroring() {
    return state == State.MIRRORING || state == State.COPYING || state == State.SWITCHING;
  }

  /** Aborts the move, unless the switch has begun. */
  void abort(Result reason) {
    if (state == State.MIRRORING || state == State.COPYING) {
      outcome = reason;
      state = State.DROPPING;
      if (!applying) {
        drop(target, to);
      }
    }
  }

  /** Restarts the copy as needed after the parts were told to delete these snapshots. */
  void snapshotsDeleted(List<Snapshot> gone) {
    for (Snapshot each : gone) {
      int older = 0;
      for (Snapshot kept : source.snapshots()) {
        older = kept.number() < each.number() ? kept.number() : older;
      }
      if (older != 0 && older <= snapshot) {
        copyAbove = copyAbove < 0 ? older - 1 : Math.min(copyAbove, older - 1);
      } else if (each.number() == snapshot && copyAbove < 0) {
        copyAbove = snapshot;
      }
    }
  }

  /** Ends without cleanup, because the replica is being deleted. */
  void cancel() {
    if (state != State.DONE) {
      outcome = Result.GONE;
      ended();
    }
  }

  private void copyFrom(long extent) {
    if (state == State.COPYING && copyAbove >= 0) {
      nextSnapshot();
    } else if (state == State.COPYING) {
      source.keptExtents(snapshot, extent, this::extentFound);
    }
  }

  /** Waits for merges: a block that moves between snapshots could be missed in both. */
  private void nextSnapshot() {
    if (state != State.COPYING) {
      return;
    }
    if (source.isFolding()) {
      pool.after(ReadAgain.PAUSE_NANOS, this::nextSnapshot);
      return;
    }
    int above = copyAbove >= 0 ? copyAbove : snapshot;
    copyAbove = -1;
    for (Snapshot next : source.snapshots()) {
      if (next.number() > above) {
        snapshot = next.number();
        copyFrom(firstBlock >>> EXTENT_SHIFT);
        return;
      }
    }
    switchOver();
  }

  /** Whether the result of a pending read is still wanted. */
  private boolean isCopyCurrent() {
    return state == State.COPYING && copyAbove < 0;
  }

  private void extentFound(Result result, ExtentVersions next) {
    if (!isCopyCurrent()) {
      nextSnapshot();
    } else if (pool.observe(from, result) != Result.OK) {
      abort(Result.GONE);
    } else if (next.extents().length == 0 || next.extents()[0] << EXTENT_SHIFT >= endBlock) {
      // A pending write may still add the block it replaces to the source's snapshots.
      replica.afterWrites(this::nextSnapshot);
    } else {
      read(next.extents()[0], next.versions()[0]);
    }
  }

  private void read(long extent, long version) {
    ReadCallback then = (result, run) -> copy(extent, version, result, run);
    if (snapshot != 0) {
      source.readKept(Address.of(snapshot, extent << EXTENT_SHIFT), EXTENT_BLOCKS, then);
    } else if (prefetch.covers(extent)) {
      prefetch.read(extent, then);
    } else {
      prefetch.start(extent, () -> prefetch.read(extent, then));
    }
  }

  private final class PrefetchHost implements ShardPrefetch.Host {
    @Override
    public boolean isCopying() {
      return state == State.COPYING;
    }

    @Override
    public void write(List<BlockRun> runs, Runnable then) {
      if (!isCopying()) {
        runs.forEach(BlockRun::release);
        return;
      }
      int bytes = runs.stream().mapToInt(run -> run.payloadOffset(run.count())).sum();
      applying = true;
      FanIn all = new FanIn(runs.size() + 1, result -> written(result, bytes, then));
      runs.forEach(run -> target.applyIfNewer(run, false, to.track(all)));
      all.done(Result.OK);
    }

    private void written(Result result, int bytes, Runnable then) {
      Result observed = pool.observe(to, result); // may abort, which must leave the cleanup to this
      applying = false;
      if (!isCopying()) {
        cleanUpIfAborted();
      } else if (observed != Result.OK) {
        abort(result == Result.NO_SPACE ? Result.NO_SPACE : Result.GONE);
      } else {
        policy.extentCopied(
            bytes,
            verdict -> {
              if (verdict != Result.OK) {
                abort(verdict);
              } else if (isCopying()) {
                then.run();
              }
            });
      }
    }
  }

  private void copy(long extent, long version, Result result, BlockRun run) {
    boolean good = pool.observe(from, result) == Result.OK;
    boolean damaged = good && run.has(BlockKind.CORRUPT);
    if (damaged && !policy.movesCorruptBlocks()) {
      queueRepair(run.firstBlock());
      abort(Result.GONE);
    }
    boolean again = damaged && ++reads < ReadAgain.READS_MAX;
    if (!isCopyCurrent() || !good || again) {
      if (run != null) {
        run.release();
      }
      if (!isCopyCurrent()) {
        nextSnapshot();
      } else if (again) {
        // A write in between reveals whether the whole disk has failed.
        pool.after(ReadAgain.PAUSE_NANOS, () -> source.vouch(wrote -> retryRead(extent, wrote)));
      } else {
        abort(Result.GONE);
      }
      return;
    }
    reads = 0;
    extentBytes = run.payload() == null ? 0 : run.payload().lengthBytes();
    applying = true;
    target.applyIfNewer(run, false, to.track(applied -> applied(extent, version, applied)));
  }

  /** Only an ordinary read reports the corrupt blocks that it finds. */
  private void queueRepair(long address) {
    source.read(
        address, EXTENT_BLOCKS, (_, run) -> Optional.ofNullable(run).ifPresent(BlockRun::release));
  }

  private void applied(long extent, long version, Result result) {
    applying = false;
    if (state != State.COPYING) {
      pool.observe(to, result);
      cleanUpIfAborted();
    } else if (pool.observe(to, result) == Result.OK && snapshot != 0) {
      copied(extent, result);
    } else if (result == Result.OK) {
      applying = true;
      target.raiseExtents(
          new long[] {extent}, new long[] {version}, to.track(raised -> copied(extent, raised)));
    } else {
      abort(result == Result.NO_SPACE ? Result.NO_SPACE : Result.GONE);
    }
  }

  private void retryRead(long extent, Result wrote) {
    if (pool.observe(from, wrote) == Result.OK) {
      copyFrom(extent);
    } else {
      abort(Result.GONE);
    }
  }

  /** Cleans up after an abort that happened during a copy write. */
  private void cleanUpIfAborted() {
    if (state == State.DROPPING) {
      drop(target, to);
    }
  }

  private void copied(long extent, Result result) {
    applying = false;
    if (state != State.COPYING) {
      pool.observe(to, result);
      cleanUpIfAborted();
      return;
    }
    if (pool.observe(to, result) == Result.OK) {
      policy.extentCopied(extentBytes, verdict -> resume(extent + 1, verdict));
    } else {
      abort(Result.GONE);
    }
  }

  private void resume(long extent, Result verdict) {
    if (verdict == Result.OK) {
      copyFrom(extent);
    } else {
      abort(verdict);
    }
  }

  private void switchOver() {
    target.sync(synced -> {
      if (state != State.COPYING) {
        return;
      }
      if (pool.observe(to, synced) != Result.OK) {
        abort(Result.GONE);
        return;
      }
      state = State.SWITCHING;
      replica.handOver(
          to, old -> maySwitch(old) ? old.placed(shard, to.id()) : old, this::switched);
    });
  }

  /** Evaluated when the queued change runs. */
  private boolean maySwitch(Spread old) {
    return old.isOn(shard, from.id()) && !to.isOffline() && old.disks().contains(to.id());
  }

  /** The source may have failed too. */
  private boolean mayRevert(Spread old) {
    return old.isOn(shard, to.id()) && !from.isOffline() && old.disks().contains(from.id());
  }

  private void switched(Result result) {
    if (state != State.SWITCHING) {
      return;
    }
    boolean there = result == Result.OK && replica.spread().isOn(shard, to.id());
    outcome = there && !to.isOffline() ? Result.OK : Result.GONE;
    if (there && to.isOffline()) {
      // The source is still complete: no write was acknowledged by the target alone.
      replica.handOver(
          from, old -> mayRevert(old) ? old.placed(shard, from.id()) : old, ignored -> ended());
    } else if (there) {
      drop(source, from);
    } else {
      drop(target, to);
    }
  }

  /**
   * Waits for mirrored writes, which would leave data behind, and for reads, which would return
   * zeros.
   */
  private void drop(Part loser, PoolDisk its) {
    state = State.DROPPING;
    replica.afterWrites(() -> replica.afterReads(() -> dropNow(loser, its)));
  }

  private void dropNow(Part loser, PoolDisk its) {
    if (state != State.DROPPING || its.isOffline()) {
      pool.later(this::ended);
    } else {
      loser.drop(
          firstBlock,
          endBlock,
          its.track(result -> {
            pool.observe(its, result);
            ended();
          }));
    }
  }

  private void ended() {
    if (state == State.DONE) {
      return;
    }
    state = State.DONE;
    prefetch.close();
    replica.moveEnded();
    done.done(outcome);
  }
}
