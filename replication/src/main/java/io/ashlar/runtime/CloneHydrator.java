package io.ashlar.runtime;

import static io.ashlar.model.Blocks.BLOCK_BYTES;
import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.model.CloneSource;
import io.ashlar.model.Version;
import io.ashlar.model.internal.ChangedExtents;
import io.ashlar.protocol.ReplicaMachine;
import io.ashlar.runtime.ClonedStore.SourceState;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.internal.IoOwner;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;
import java.util.TreeSet;

/**
 * Hydrates a clone's replica in the background until it is independent of its source snapshot.
 * Stored bytes and versions are copied verbatim, so all replicas stay identical and no key is
 * needed. It pauses after each extent for as long as the copy took, leaving at least half of the
 * disk's time to other I/O. The start can be deferred, so that a short-lived clone is never copied;
 * a restart forgets that. Loop thread only.
 */
final class CloneHydrator {

  private static final long RETRY_NANOS = 1_000_000_000L;
  private static final long DEFERRED_POLL_NANOS = RETRY_NANOS / 5;
  private static final long DAMAGED_RETRY_NANOS = 10 * RETRY_NANOS;

  /** A clone that is written this much is a workload's volume, not a backup tool's. */
  private static final long DEFERRED_BLOCKS_MAX = (64 << 20) / BLOCK_BYTES;

  private final NodePorts ports;
  private final ReplicaMachine machine;
  private final ReplicaStore own;
  private final ClonedStore clone;
  private final ClonedStore.Sources sources;

  private final Deque<Long> extents = new ArrayDeque<>();
  private final TreeSet<Long> damaged = new TreeSet<>();
  private long nextToList;
  private String reported = "";
  private long copiedBlocks;
  private boolean stopped;
  private OptionalLong deferredUntilNanos = OptionalLong.empty();

  /**
   * @param own the replica's own blocks
   * @param clone the same, overlaid on the source
   */
  CloneHydrator(
      NodePorts ports,
      ReplicaMachine machine,
      ReplicaStore own,
      ClonedStore clone,
      ClonedStore.Sources sources) {
    this.ports = ports;
    this.machine = machine;
    this.own = own;
    this.clone = clone;
    this.sources = sources;
  }

  void start(long delayNanos) {
    if (delayNanos > 0) {
      deferredUntilNanos = OptionalLong.of(ports.clock().nanos() + delayNanos);
    }
    after(0);
  }

  /** Once false, it stays false. */
  boolean isDeferred() {
    return deferredUntilNanos.isPresent() && !ended();
  }

  void endDeferral(String reason) {
    if (isDeferred()) {
      deferredUntilNanos = OptionalLong.empty();
      report("event=hydration_started reason=" + reason);
    }
  }

  private void reviewDeferral(CloneSource source) {
    if (!isDeferred()) {
      return;
    }
    if (ports.clock().nanos() - deferredUntilNanos.getAsLong() >= 0) {
      endDeferral("age");
    } else if (own.mappedBlocks() > DEFERRED_BLOCKS_MAX) {
      endDeferral("written");
    } else if (sources.state(source) != SourceState.HERE) {
      endDeferral("source");
    }
  }

  /** The replica is being deleted, or the process is stopping. */
  void stop() {
    stopped = true;
  }

  /** Since the process started. */
  long copiedBytes() {
    return copiedBlocks * BLOCK_BYTES;
  }

  private void after(long nanos) {
    ports.timers().after(nanos, this::step);
  }

  /** A resync also ends it, by clearing the source. */
  private boolean ended() {
    return stopped || machine.meta().source().isEmpty();
  }

  private void step() {
    if (ended()) {
      return;
    }
    CloneSource source = machine.meta().source().orElseThrow();
    SourceState state = machine.ready() ? sources.state(source) : SourceState.NOT_NOW;
    reviewDeferral(source);
    if (state != SourceState.HERE) {
      sourceMissing(source, state);
    } else if (isDeferred()) {
      after(DEFERRED_POLL_NANOS);
    } else if (!extents.isEmpty()) {
      copy(source, extents.poll());
    } else if (nextToList < ChangedExtents.END) {
      sources.store(source).changes(Version.NONE, nextToList, this::listed);
    } else if (damaged.isEmpty()) {
      own.sync(this::synced);
    } else {
      awaitRepair(source);
    }
  }

  /** The coordinator must learn that this replica is incomplete. */
  private void sourceMissing(CloneSource source, SourceState state) {
    if (state == SourceState.GONE && report("event=source_gone source=" + source.volume())) {
      machine.partLost();
    }
    after(RETRY_NANOS);
  }

  private void listed(Result result, ChangedExtents found) {
    if (result != Result.OK) {
      after(RETRY_NANOS);
      return;
    }
    ChangedExtents page = found.below(Blocks.extentsIn(machine.meta().sizeBytes()));
    page.extentsWithData().forEach(extents::add);
    nextToList = page.end();
    step();
  }

  private void copy(CloneSource source, long extent) {
    long first = extent * EXTENT_BLOCKS;
    long left = Blocks.blocksIn(machine.meta().sizeBytes()) - first;

    int count = (int) Math.min(EXTENT_BLOCKS, left);
    long address = Address.of(source.snapshot().number(), first);
    ReplicaStore from = sources.store(source);
    own.peek(
        first,
        count,
        (result, its) ->
            from.peek(
                address,
                count,
                (known, below) -> {
                  if (result != Result.OK || known != Result.OK) {
                    again(extent);
                  } else if (ended() || !lacksSome(its, below)) {
                    step();
                  } else {
                    long begun = ports.clock().nanos();
                    from.read(
                        address,
                        count,
                        IoOwner.COPY,
                        (outcome, run) -> copied(extent, begun, its, outcome, run));
                  }
                }));
  }

  private static boolean lacksSome(BlockRun its, BlockRun below) {
    for (int i = 0; i < its.count(); i++) {
      BlockKind kind = below.kinds()[i];
      boolean there = kind == BlockKind.DATA || kind == BlockKind.CORRUPT;
      if (there && its.kinds()[i] == BlockKind.UNMAPPED) {
        return true;
      }
    }
    return false;
  }

  private void copied(long extent, long begun, BlockRun its, Result result, BlockRun run) {
    if (result != Result.OK) {
      again(extent);
      return;
    }
    if (ended()) {
      run.release();
      return;
    }
    int data = 0;
    for (int i = 0; i < run.count(); i++) {
      data += run.kinds()[i] == BlockKind.DATA ? 1 : 0;
      if (run.kinds()[i] == BlockKind.CORRUPT) {
        if (its.kinds()[i] == BlockKind.UNMAPPED) {
          damaged.add(extent);
        }
        run.kinds()[i] = BlockKind.UNMAPPED;
        run.versions()[i] = Version.NONE;
      }
    }
    copiedBlocks += data;
    machine.fill(
        run.at(Address.block(run.firstBlock())),
        applied -> {
          if (applied == Result.OK) {
            after(Math.max(ports.timing().clonePause(), ports.clock().nanos() - begun));
          } else {
            report("event=clone_waits reason=" + applied);
            again(extent);
          }
        });
  }

  private void again(long extent) {
    extents.addFirst(extent);
    after(RETRY_NANOS);
  }

  /** Waits for the coordinator to repair the source's corrupt blocks from another replica. */
  private void awaitRepair(CloneSource source) {
    report("event=source_damaged source=%s extents=%s".formatted(source.volume(), damaged.size()));
    clone.damagedInSource(OptionalLong.of(damaged.first()));
    extents.addAll(damaged);
    damaged.clear();
    after(DAMAGED_RETRY_NANOS);
  }

  private void synced(Result result) {
    if (result == Result.OK && !stopped) {
      machine.filled(() -> report("event=filled copied_bytes=" + copiedBytes()));
    } else {
      after(RETRY_NANOS);
    }
  }

  /** Logs an event unless it repeats the previous one; returns whether it did. */
  private boolean report(String event) {
    boolean news = !event.equals(reported);
    reported = event;
    if (news) {
      ports.log().accept(machine.meta().volume(), event);
    }
    return news;
  }
}
