package io.ashlar.store.replica;

import static io.ashlar.model.Invariants.check;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Address;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Callback;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.map.Hold;

/**
 * The write half of read repair; see {@link ReplicaStore#repair}. Invariant: it replaces only
 * corrupt blocks of the same version, and lost blocks. Loop thread only.
 */
public final class RepairWrite {
  private final OpenReplica replica;
  private final ReplicaIo io;
  private final Callback done;

  public RepairWrite(OpenReplica replica, ReplicaIo io, Callback done) {
    this.replica = replica;
    this.io = io;
    this.done = done;
  }

  /** Takes ownership of the run. */
  public void start(BlockRun run) {
    replica.lookUp(
        run.firstBlock(),
        run.count(),
        (result, none) -> readDone(run, none, result),
        located -> {
          BlockRun here = addressedToOwner(run, located);
          io.read(located, (result, found) -> readDone(here, found, result));
        });
  }

  /** A snapshot's block may be stored in a newer snapshot's map or the volume's. */
  private static BlockRun addressedToOwner(BlockRun run, BlockLookup located) {
    int snapshot = Address.snapshot(run.firstBlock());
    int its = located.snapshots()[0];
    if (Address.isIn(run.firstBlock(), its)) {
      return run;
    }
    check(
        run.count() == 1,
        "Cannot repair %s blocks of snapshot %s in one run",
        run.count(),
        snapshot);
    // A hole in this snapshot says nothing about newer ones.
    BlockKind kind = run.kinds()[0] == BlockKind.DATA ? BlockKind.DATA : BlockKind.CORRUPT;
    return new BlockRun(
        Address.of(its, Address.block(run.firstBlock())),
        new BlockKind[] {kind},
        run.versions(),
        run.crcs(),
        run.seals(),
        run.payload());
  }

  private void readDone(BlockRun run, BlockRun found, Result result) {
    if (result != Result.OK) {
      run.release();
      done.done(result);
    } else {
      found.release();
      replica.hold(run, done, hold -> appendRepairs(run, found, hold));
    }
  }

  private void appendRepairs(BlockRun run, BlockRun found, Hold hold) {
    RunEntries entries = new RunEntries(replica.content().number(), run);
    int repaired = 0;
    for (int i = 0; i < run.count(); i++) {
      boolean broken =
          found.kinds()[i] == BlockKind.CORRUPT
              && run.kinds()[i] == BlockKind.DATA
              && found.versions()[i] == run.versions()[i]
              && replica.pendingVersion(run.firstBlock() + i) == run.versions()[i];
      boolean lost = run.kinds()[i] != BlockKind.CORRUPT && replica.isLost(run.firstBlock() + i);
      if (broken || lost) {
        repaired++;
        entries.take(i);
      } else {
        entries.skip(i);
      }
    }
    io.counters().repaired(repaired);
    io.appendRepair(replica, entries, hold, done);
  }
}
