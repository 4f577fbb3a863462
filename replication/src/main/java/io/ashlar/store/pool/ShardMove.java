package io.ashlar.store.pool;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static io.ashlar.model.Blocks.EXTENT_SHIFT;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Address;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Spread;
import io.ashlar.store.LogReplica;
import io.ashlar.store.ReadAgain;
import io.ashlar.store.ReplicaStore.Callback;
import io.ashlar.store.ReplicaStore.ExtentVersions;
import io.ashlar.store.ReplicaStore.Result;
import java.util.List;

/**
 * One shard of a replica on its way to another disk, in use. Loop thread only.
 *
 * <pre>
 * MIRRORING  every write goes to both disks; waits until all that went to one alone are applied
 * COPYING    extent by extent, what the old disk has and the new one has nothing newer of; then, once
 *            all that was written meanwhile is on both, the same of what snapshots keep: from here
 *            on that goes there on both disks alike
 * SWITCHING  the new disk is synced, then the spread names it, on all disks
 * DROPPING   what the loser has of the shard goes: the old disk, or the new one if it was given up
 * DONE
 * </pre>
 *
 * A crash before the spread is durable leaves the shard where it was; the next start drops the
 * rest. A resync, which may replace newer by older, ends it: the copy could not tell. When a
 * snapshot is given up what an older one needs of it goes there, and is copied from there.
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
  private final LogReplica source;
  private final LogReplica target;
  private final long firstBlock;
  private final long endBlock;
  private final Callback done;
  private State state = State.MIRRORING;
  private Result outcome = Result.OK;

  /** Something of the copy is on its way into the new disk's log. */
  private boolean applying;

  /** Of the present extent, in which something is damaged. */
  private int reads;

  /** The snapshot whose data is being copied; 0: the volume's. */
  private int snapshot;

  /** Snapshots above this number are to be copied from the first extent on; -1: it just goes on. */
  private int copyAbove = -1;

  /**
   * @param done OK: it is there. NO_SPACE: there is no room. GONE: given up for now, try again
   */
  ShardMove(
      DiskPool pool, PoolReplica replica, int shard, PoolDisk from, PoolDisk to, Callback done) {
    this.pool = pool;
    this.replica = replica;
    this.shard = shard;
    this.from = from;
    this.to = to;
    this.source = replica.partOn(from);
    this.target = replica.partOn(to);
    this.firstBlock = replica.spread().firstBlock(shard);
    this.endBlock = replica.spread().endBlock(shard);
    this.done = done;
  }

  /** Everything is mirrored from now on. */
  void start() {
    replica.afterWrites(
        () -> {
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

  boolean involves(PoolDisk disk) {
    return disk == from || disk == to;
  }

  /** Whether writes to the shard may still go there; to the old disk if the new one breaks. */
  boolean mayWriteTo(PoolDisk disk) {
    return disk == from || (disk == to && isUnderWay());
  }

  /** Whether a write to this shard on this disk has to go to the new one too. */
  boolean mirrors(int its, PoolDisk disk) {
    return its == shard && disk == from && isUnderWay();
  }

  private boolean isUnderWay() {
    return state == State.MIRRORING || state == State.COPYING || state == State.SWITCHING;
  }

  /** The copy cannot be completed; while the spread is being changed it is complete already. */
  void giveUp(Result reason) {
    if (state == State.MIRRORING || state == State.COPYING) {
      outcome = reason;
      state = State.DROPPING;
      if (!applying) {
        drop(target, to);
      }
    }
  }

  /** Nobody wants these any more; the replica's parts know it already. */
  void snapshotsGivenUp(List<Snapshot> gone) {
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

  /** The replica is being deleted: there is nothing to move, and nothing to drop. */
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
      source.keptExtents(snapshot, extent, this::found);
    }
  }

  /** What is on its way from one snapshot to another might be missed in both. */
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

  /** Else what was asked for the copy is of no use any more. */
  private boolean goesOn() {
    return state == State.COPYING && copyAbove < 0;
  }

  private void found(Result result, ExtentVersions next) {
    if (!goesOn()) {
      nextSnapshot();
    } else if (pool.seen(from, result) != Result.OK) {
      giveUp(Result.GONE);
    } else if (next.extents().length == 0 || next.extents()[0] << EXTENT_SHIFT >= endBlock) {
      // A write that only the new disk has yet will give the old one's snapshots what it replaces.
      replica.afterWrites(this::nextSnapshot);
    } else {
      long extent = next.extents()[0];
      source.readKept(
          Address.of(snapshot, extent << EXTENT_SHIFT),
          EXTENT_BLOCKS,
          (read, run) -> copy(extent, next.versions()[0], read, run));
    }
  }

  private void copy(long extent, long version, Result result, BlockRun run) {
    boolean good = pool.seen(from, result) == Result.OK;
    boolean damaged = good && run.has(BlockKind.CORRUPT);
    boolean again = damaged && ++reads < ReadAgain.READS_MAX;
    if (!goesOn() || !good || again) {
      if (run != null) {
        run.release();
      }
      if (!goesOn()) {
        nextSnapshot();
      } else if (again) {
        // A write in between shows whether it is the whole disk that has failed.
        pool.after(ReadAgain.PAUSE_NANOS, () -> source.vouch(wrote -> readAgain(extent, wrote)));
      } else {
        giveUp(Result.GONE);
      }
      return;
    }
    reads = 0;
    applying = true;
    target.applyIfNewer(run, false, to.asked(applied -> applied(extent, version, applied)));
  }

  private void applied(long extent, long version, Result result) {
    applying = false;
    if (state != State.COPYING) {
      pool.seen(to, result);
      dropWhatCame();
    } else if (pool.seen(to, result) == Result.OK && snapshot != 0) {
      copied(extent, result);
    } else if (result == Result.OK) {
      applying = true;
      target.raiseExtents(
          new long[] {extent}, new long[] {version}, to.asked(raised -> copied(extent, raised)));
    } else {
      giveUp(result == Result.NO_SPACE ? Result.NO_SPACE : Result.GONE);
    }
  }

  private void readAgain(long extent, Result wrote) {
    if (pool.seen(from, wrote) == Result.OK) {
      copyFrom(extent);
    } else {
      giveUp(Result.GONE);
    }
  }

  /** It was given up while this was on its way. */
  private void dropWhatCame() {
    if (state == State.DROPPING) {
      drop(target, to);
    }
  }

  private void copied(long extent, Result result) {
    applying = false;
    if (state != State.COPYING) {
      pool.seen(to, result);
      dropWhatCame();
      return;
    }
    if (pool.seen(to, result) == Result.OK) {
      copyFrom(extent + 1);
    } else {
      giveUp(Result.GONE);
    }
  }

  private void switchOver() {
    target.sync(
        synced -> {
          if (state != State.COPYING) {
            return;
          }
          if (pool.seen(to, synced) != Result.OK) {
            giveUp(Result.GONE);
            return;
          }
          state = State.SWITCHING;
          replica.handOver(
              to, old -> mayPlace(old) ? old.placed(shard, to.id()) : old, this::switched);
        });
  }

  /** The change has its turn only now. */
  private boolean mayPlace(Spread old) {
    return old.isOn(shard, from.id()) && !to.isGone() && old.disks().contains(to.id());
  }

  /** The old disk may have failed too: then nobody has the shard. */
  private boolean mayGoBack(Spread old) {
    return old.isOn(shard, to.id()) && !from.isGone() && old.disks().contains(from.id());
  }

  private void switched(Result result) {
    if (state != State.SWITCHING) {
      return;
    }
    boolean there = result == Result.OK && replica.spread().isOn(shard, to.id());
    outcome = there && !to.isGone() ? Result.OK : Result.GONE;
    if (there && to.isGone()) {
      // The old disk still has all of it: nothing that went to the new one alone was answered.
      replica.handOver(
          from, old -> mayGoBack(old) ? old.placed(shard, from.id()) : old, ignored -> ended());
    } else if (there) {
      drop(source, from);
    } else {
      drop(target, to);
    }
  }

  /**
   * Writes that went to both disks may still come: they go too. A read that was asked before would
   * find nothing, and take that for what the volume holds.
   */
  private void drop(LogReplica loser, PoolDisk its) {
    state = State.DROPPING;
    replica.afterWrites(() -> replica.afterReads(() -> dropNow(loser, its)));
  }

  private void dropNow(LogReplica loser, PoolDisk its) {
    if (state != State.DROPPING || its.isGone()) {
      pool.later(this::ended);
    } else {
      loser.drop(
          firstBlock,
          endBlock,
          its.asked(
              result -> {
                pool.seen(its, result);
                ended();
              }));
    }
  }

  private void ended() {
    if (state == State.DONE) {
      return;
    }
    state = State.DONE;
    replica.moveEnded();
    done.done(outcome);
  }
}
