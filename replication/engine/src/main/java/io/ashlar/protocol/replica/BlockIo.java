package io.ashlar.protocol.replica;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.model.Version;
import io.ashlar.protocol.QueueTimer;
import io.ashlar.protocol.ReplicaSession;
import io.ashlar.protocol.SharingNotice;
import io.ashlar.protocol.SyncCoverage;
import io.ashlar.protocol.Timing;
import io.ashlar.store.FanIn;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.UnderWay;
import io.ashlar.wire.Message.Data;
import io.ashlar.wire.Message.KeepSnapshots;
import io.ashlar.wire.Message.Outcome;
import io.ashlar.wire.Message.Read;
import io.ashlar.wire.Message.Sync;
import io.ashlar.wire.Message.Write;
import io.ashlar.wire.Message.WriteMode;
import io.ashlar.wire.Message.WriteRange;
import io.ashlar.wire.SyncProbe;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Executes a replica's block requests (write, trim, read, sync) and tracks its watermark and
 * durable version, which never decrease. The caller has checked the epoch. Loop thread only.
 */
public final class BlockIo {
  /** Larger requests are refused. */
  static final int RUN_BLOCKS_MAX = 256;

  /** A sync waits for the writes in flight up to this size. More would delay it noticeably. */
  private static final int AWAITED_BLOCKS_MAX = 256;

  private final ReplicaStore store;
  private final MetaWriter metaWriter;
  private final Timing timing;
  private final QueueTimer queueTimer;

  private long watermark;
  private long durableVersion;
  private long flushedVersion;
  private long highestReceived;

  /** Applies in flight in the store. */
  private int applying;

  /** The blocks of the writes among them; other applies count as too many. */
  private long applyingBlocks;

  private final Deque<Runnable> whenApplied = new ArrayDeque<>();

  private final UnderWay applies = new UnderWay();

  /** Some applied write is not yet confirmed by a later log batch. */
  private boolean unconfirmed;

  private boolean selfSyncing;
  private long lastSyncAt;

  public BlockIo(ReplicaStore store, MetaWriter metaWriter, Timing timing, QueueTimer queueTimer) {
    this.queueTimer = queueTimer;
    this.store = store;
    this.metaWriter = metaWriter;
    this.timing = timing;
    this.watermark = store.meta().watermark();
    this.durableVersion = store.meta().durableVersion();
    this.flushedVersion = store.meta().flushedVersion();
  }

  public long watermark() {
    return watermark;
  }

  /** The highest version that this process has received. A connection delivers them in order. */
  long highestReceived() {
    return highestReceived;
  }

  public long durableVersion() {
    return durableVersion;
  }

  void noteWatermark(long version) {
    if (version > watermark) {
      watermark = version;
      store.noteProgress(watermark, durableVersion);
    }
  }

  void noteDurable(long version) {
    if (version > durableVersion) {
      durableVersion = version;
      store.noteProgress(watermark, durableVersion);
    }
  }

  public long flushedVersion() {
    return flushedVersion;
  }

  /** The next sync makes it durable, at the latest the periodic one. */
  public void noteFlushed(long version) {
    if (version > flushedVersion) {
      flushedVersion = version;
      unconfirmed = true;
      store.noteFlushed(version);
    }
  }

  /** Runs the task once no apply is in flight, possibly immediately. */
  void afterApplied(Runnable task) {
    if (applying == 0) {
      task.run();
    } else {
      whenApplied.add(task);
    }
  }

  /** Like {@link #afterApplied}, but does not wait for applies that start later. */
  void afterEarlier(Runnable task) {
    applies.afterThese(task);
  }

  /**
   * Registers an apply that must finish before the next promise.
   *
   * @return to be run when the apply ends
   */
  Runnable applyStarted() {
    return applyStarted(AWAITED_BLOCKS_MAX + 1);
  }

  private Runnable applyStarted(int blocks) {
    applying++;
    applyingBlocks += blocks;
    unconfirmed = true;
    Runnable endApply = applies.begin();
    return () -> {
      applying--;
      applyingBlocks -= blocks;
      endApply.run();
      while (applying == 0 && !whenApplied.isEmpty()) {
        whenApplied.poll().run();
      }
    };
  }

  public void write(ReplicaSession session, Write write, boolean trusted) {
    noteWatermark(write.watermark());
    BlockRun run = write.run();
    boolean repair = write.mode() == WriteMode.REPAIR;
    long firstBlock = repair ? Address.block(run.firstBlock()) : run.firstBlock();
    if (!fits(firstBlock, run.count())
        || run.count() > (firstBlock == run.firstBlock() ? RUN_BLOCKS_MAX : 1)
        || !hasSnapshot(run.firstBlock())) {
      write.discard();
      session.done(write.request(), Outcome.REFUSED, 0);
      return;
    }
    int dataBlocks = dataBlocks(run);
    if (!repair && !session.spend(dataBlocks)) {
      write.discard();
      session.done(write.request(), Outcome.NO_SPACE, 0);
      return;
    }
    boolean late = isLate(lowestVersion(run)) || write.mode() == WriteMode.EXACT;
    noteReceived(highestVersion(run));
    Runnable endApply = applyStarted(run.count());
    ReplicaStore.Callback callback =
        write.mode() == WriteMode.DURABLE
            ? applyingDurably(session, write.request(), late, trusted, endApply)
            : applying(session, write.request(), late, endApply);
    switch (write.mode()) {
      case IF_NEWER, DURABLE -> store.applyIfNewer(run, true, callback);
      case EXACT -> {
        store.unreserve(dataBlocks);
        store.replace(run, Long.MAX_VALUE, callback);
      }
      case REPAIR -> store.repair(run, callback);
    }
    session.grant();
  }

  public void writeRange(ReplicaSession session, WriteRange range) {
    noteWatermark(range.watermark());
    if (!fits(range.firstBlock(), range.blocks())) {
      session.done(range.request(), Outcome.REFUSED, 0);
      return;
    }
    boolean late = isLate(range.version());
    noteReceived(range.version());
    store.applyRangeIfNewer(
        range.firstBlock(),
        range.blocks(),
        range.version(),
        applying(session, range.request(), late, applyStarted()));
  }

  /**
   * Whether the write arrives out of version order, as in convergence. The highest version would
   * not reveal its loss from the log's tail, so it is confirmed in the log before the
   * acknowledgement.
   */
  private boolean isLate(long version) {
    return version < Math.max(highestReceived, store.highestVersion());
  }

  private void noteReceived(long version) {
    highestReceived = Math.max(highestReceived, version);
  }

  /**
   * A request for a lost shard gets no response: FAILED would exclude the replica permanently,
   * although it only needs a resync.
   */
  private static void respond(ReplicaSession session, long request, Result result) {
    if (result != Result.GONE) {
      session.done(request, outcome(result), 0);
    }
  }

  /** Returns an apply's completion callback. */
  private ReplicaStore.Callback applying(
      ReplicaSession session, long request, boolean late, Runnable endApply) {
    long startedAt = queueTimer.start();
    ReplicaStore.Callback callback =
        result -> {
          respondToWrite(session, request, result, 0, startedAt);
          endApply.run();
        };
    return late ? result -> confirmIfOk(result, callback) : callback;
  }

  /**
   * The same for a write that is also a SYNC: it syncs every disk with changes of this replica
   * (I45).
   */
  private ReplicaStore.Callback applyingDurably(
      ReplicaSession session, long request, boolean late, boolean trusted, Runnable endApply) {
    long startedAt = queueTimer.start();
    boolean coversEarlier = applyingBlocks <= AWAITED_BLOCKS_MAX;
    long detail = coversEarlier ? SyncCoverage.EARLIER_THAN_WRITE : 0;
    ReplicaStore.Callback respond =
        result -> respondToWrite(session, request, result, detail, startedAt);
    FanIn applied =
        new FanIn(
            coversEarlier ? 2 : 1,
            result -> {
              if (result == Result.OK) {
                syncStore(trusted, respond);
              } else {
                respond.done(result);
              }
            });
    if (coversEarlier) {
      afterEarlier(() -> applied.done(Result.OK));
    }
    ReplicaStore.Callback callback =
        result -> {
          applied.done(result);
          endApply.run();
        };
    return late ? result -> confirmIfOk(result, callback) : callback;
  }

  private void respondToWrite(
      ReplicaSession session, long request, Result result, long detail, long startedAt) {
    if (result != Result.OK) {
      respond(session, request, result);
    } else if (store.isBusyWithOthers()) {
      session.done(
          request, Outcome.OK, queueTimer.withWait(detail | SharingNotice.SHARED, startedAt));
    } else {
      session.done(request, Outcome.OK, detail);
    }
  }

  private void confirmIfOk(Result result, ReplicaStore.Callback callback) {
    if (result == Result.OK) {
      store.vouch(callback);
    } else {
      callback.done(result);
    }
  }

  /** Applies blocks from a clone's source; GONE if the clone no longer has one. */
  public void fill(BlockRun run, ReplicaStore.Callback done) {
    if (metaWriter.latest().source().isEmpty()) {
      run.release();
      done.done(ReplicaStore.Result.GONE);
      return;
    }
    Runnable endApply = applyStarted();
    store.applyIfNewer(
        run,
        false,
        result -> {
          endApply.run();
          done.done(result);
        });
  }

  public void keepSnapshots(ReplicaSession session, KeepSnapshots keep) {
    noteWatermark(keep.watermark());
    Runnable endApply = applyStarted();
    ReplicaStore.Callback callback =
        result -> {
          // A replica that lacks a snapshot needs a resync, even if all its disks are present.
          Outcome outcome = result == Result.GONE ? Outcome.REFUSED : outcome(result);
          session.done(keep.request(), outcome, 0);
          endApply.run();
        };
    if (metaWriter.latest().incomplete().isPresent()) {
      store.remakeSnapshots(keep.snapshots(), callback);
    } else {
      store.keepSnapshots(keep.snapshots(), callback);
    }
  }

  public void read(ReplicaSession session, Read read) {
    boolean fits = fits(Address.block(read.firstBlock()), read.count());
    if (!fits || read.count() > RUN_BLOCKS_MAX || !hasSnapshot(read.firstBlock())) {
      session.done(read.request(), Outcome.REFUSED, 0);
      return;
    }
    store.read(
        read.firstBlock(),
        read.count(),
        Address.snapshot(read.firstBlock()) > 0 ? session.owner().inBulk() : session.owner(),
        (result, run) -> {
          if (result == Result.OK) {
            session.send(new Data(read.request(), run));
          } else if (session.from() == null || !hasSnapshot(read.firstBlock())) {
            session.done(read.request(), Outcome.REFUSED, 0); // nothing else would end the wait
          } else {
            respond(session, read.request(), result);
          }
        });
  }

  public void sync(ReplicaSession session, Sync sync, boolean trusted) {
    noteWatermark(sync.watermark());
    long startedAt = queueTimer.start();
    if (applyingBlocks > AWAITED_BLOCKS_MAX) {
      syncFor(session, sync, trusted, SyncCoverage.ACKNOWLEDGED_WRITES, startedAt);
    } else {
      afterEarlier(() -> syncFor(session, sync, trusted, SyncCoverage.EARLIER_WRITES, startedAt));
    }
  }

  public void reportSyncCost(ReplicaSession session, SyncProbe probe) {
    session.done(probe.request(), Outcome.OK, store.durableWriteNanos());
  }

  private void syncFor(
      ReplicaSession session, Sync sync, boolean trusted, long coverage, long startedAt) {
    syncStore(
        trusted,
        result -> {
          if (result == Result.OK) {
            session.done(
                sync.request(),
                Outcome.OK,
                store.isBusyWithOthers() ? queueTimer.withWait(coverage, startedAt) : coverage);
          } else {
            respond(session, sync.request(), result);
          }
        });
  }

  /**
   * Syncs periodically even without flushes, to keep the durable version recent. It also confirms
   * the log's tail, where corruption would otherwise look like a torn write.
   */
  public void syncIfStale(long now) {
    if (lastSyncAt == 0) {
      lastSyncAt = now;
    }
    if (unconfirmed && !selfSyncing && now - lastSyncAt >= timing.selfSync()) {
      selfSyncing = true;
      lastSyncAt = now;
      unconfirmed = applying > 0;
      boolean trusted =
          !metaWriter.latest().unclean() && metaWriter.latest().incomplete().isEmpty();
      syncStore(trusted, result -> confirmIfOk(result, ended -> selfSyncing = false));
    }
  }

  private void syncStore(boolean trusted, ReplicaStore.Callback done) {
    long atStart = watermark;
    store.sync(result -> {
      if (result == Result.OK && trusted) {
        noteDurable(atStart);
      }
      done.done(result);
    });
  }

  /** Whether the address belongs to the volume or to a snapshot that this replica has. */
  boolean hasSnapshot(long address) {
    return Address.isIn(address, 0)
        || store.snapshots().stream().anyMatch(it -> Address.isIn(address, it.number()));
  }

  private boolean fits(long firstBlock, long blocks) {
    long end = Blocks.blocksIn(store.meta().sizeBytes());
    return firstBlock >= 0 && blocks > 0 && blocks <= end && firstBlock <= end - blocks;
  }

  static int dataBlocks(BlockRun run) {
    int count = 0;
    for (BlockKind kind : run.kinds()) {
      if (kind == BlockKind.DATA) {
        count++;
      }
    }
    return count;
  }

  private static long lowestVersion(BlockRun run) {
    long lowest = Long.MAX_VALUE;
    for (long version : run.versions()) {
      lowest = Math.min(lowest, version);
    }
    return lowest;
  }

  private static long highestVersion(BlockRun run) {
    long highest = Version.NONE;
    for (long version : run.versions()) {
      highest = Math.max(highest, version);
    }
    return highest;
  }

  static Outcome outcome(Result result) {
    return switch (result) {
      case OK -> Outcome.OK;
      case NO_SPACE -> Outcome.NO_SPACE;
      case FAILED, GONE -> Outcome.FAILED;
    };
  }
}
