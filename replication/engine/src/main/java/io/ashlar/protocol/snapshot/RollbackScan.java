package io.ashlar.protocol.snapshot;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.budget.BulkBudget;
import io.ashlar.budget.BulkPlan;
import io.ashlar.model.Address;
import io.ashlar.model.BlockPositions;
import io.ashlar.model.BlockSpan;
import io.ashlar.model.Blocks;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.ResponseHandler;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.wire.Message;
import io.ashlar.wire.Sweep;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Finds the blocks that may differ from a snapshot, by asking any in-sync member. It skips holes
 * and compares versions, so that unchanged blocks are not read. It hands out scattered blocks in
 * the disk order of the coordinator's own replica. Loop thread only.
 */
final class RollbackScan {
  private static final int REQUESTS_MAX = 16;
  private static final int FIRST_WINDOW_EXTENTS = 8;
  private static final long RETRY_NANOS = 1_000_000_000L;

  /** Receives blocks within one extent. */
  interface Listener {
    /**
     * @param certainly whether each block is known to differ
     */
    void mayDiffer(long firstBlock, int count, boolean certainly);
  }

  private final CoordinatorContext context;
  private final Snapshot snapshot;
  private final Listener listener;
  private final Deque<Long> toCompare = new ArrayDeque<>();

  /** The extent of each request in flight. */
  private final PriorityQueue<Long> requested = new PriorityQueue<>();

  private long nextToList;
  private long retryAt;
  private long equalBlocks;
  private Supplier<BulkBudget> budget = () -> BulkBudget.NONE;

  /** Null until an extent is offered to it. */
  private BulkPlan plan;

  /** The blocks of the plan when it began to hand them out; 0 if it does not. */
  private long plannedBlocks;

  private long windowStart;
  private boolean closed;

  /** Blocks with a higher version are restored already. */
  private long restoredAfter = Long.MAX_VALUE;

  private boolean growsWindows;
  private long comparedExtents;

  RollbackScan(CoordinatorContext context, Snapshot snapshot, Listener listener) {
    this.context = context;
    this.snapshot = snapshot;
    this.listener = listener;
  }

  void planWithin(Supplier<BulkBudget> localReplica) {
    budget = localReplica;
  }

  boolean isFinished() {
    return nextToList == ChangedExtents.END
        && toCompare.isEmpty()
        && requested.isEmpty()
        && plan == null;
  }

  /** Requires that it is finished. */
  void restart() {
    nextToList = 0;
    growsWindows = false;
  }

  /**
   * Continues an interrupted pass that changes nothing. Each interruption loses a window, so from
   * now on none is more than half of what this attempt has done.
   */
  void resumeAt(long extent) {
    nextToList = extent;
    growsWindows = true;
  }

  /** Skips the blocks that were written in this epoch or later. */
  void skipWrittenSince(int epoch) {
    restoredAfter = Version.of(epoch, 0);
  }

  /** All blocks of the extents below this one have been handed out. */
  long handedOutBelow() {
    long extent = toCompare.isEmpty() ? nextToList : toCompare.peek();
    if (!requested.isEmpty()) {
      extent = Math.min(extent, requested.peek());
    }
    return plan == null ? extent : Math.min(extent, plan.firstExtent());
  }

  /** Returns the plan's heap. The scan then never finishes. */
  void close() {
    closed = true;
    if (plan != null) {
      plan.dropBlocks();
    }
  }

  boolean isInDiskOrder() {
    return plannedBlocks > 0;
  }

  /** The extents below this one have been handed out; in disk order, as much work as that. */
  long position() {
    long next = toCompare.isEmpty() ? nextToList : toCompare.peek();
    if (plan == null) {
      return next;
    } else if (!isInDiskOrder()) {
      return Math.min(next, plan.firstExtent());
    }
    long end = Math.min(next, Blocks.extentsIn(context.sizeBytes()));
    return end - (long) ((double) (end - windowStart) * plan.blocksLeft() / plannedBlocks);
  }

  long equalBlocks() {
    return equalBlocks;
  }

  void pump() {
    List<MemberLink> readable = context.members().of(context.sets().readableMask());
    if (readable.isEmpty() || context.now() < retryAt || closed) {
      return;
    }
    if (plan != null && requested.isEmpty() && plan.isCollecting() && isWindowAtEnd()) {
      windowStart = plan.firstExtent();
      plan.endCollecting();
      plannedBlocks = plan.hasBatch() ? plan.blocksLeft() : 0;
    }
    if (plan != null && !plan.isCollecting()) {
      pumpPlan(readable.getFirst());
    } else if (plan == null || !plan.isFull()) {
      while (requested.size() < REQUESTS_MAX && !toCompare.isEmpty()) {
        compare(readable.getFirst(), toCompare.poll(), true);
      }
      if (requested.isEmpty() && nextToList < ChangedExtents.END) {
        list(readable.getFirst());
      }
    }
  }

  private boolean isWindowAtEnd() {
    return plan.isFull() || (toCompare.isEmpty() && nextToList == ChangedExtents.END);
  }

  /**
   * Restored blocks get new versions, so a second visit would write them again. A plan therefore
   * hands out either all of its blocks or all of its extents.
   */
  private void pumpPlan(MemberLink member) {
    if (plan.hasBatch()) {
      plan.takeBatch().forEach(run -> report(run.firstBlock(), run.count(), true));
    } else if (!isInDiskOrder() && plan.hasExtents()) {
      while (requested.size() < REQUESTS_MAX && plan.hasExtents()) {
        compare(member, plan.takeExtent(), false);
      }
    } else {
      plan = null;
      plannedBlocks = 0;
      pump();
    }
  }

  private void list(MemberLink member) {
    long id = context.members().nextRequest();
    Message request = new Sweep.ListChanges(id, context.epoch(), snapshot.version(), nextToList);
    send(
        member,
        nextToList,
        request,
        response -> {
          if (response instanceof Sweep.Changes changes) {
            changes.page().extentsWithData().forEach(toCompare::add);
            nextToList = changes.page().end();

          } else {
            retryAt = context.now() + RETRY_NANOS;
          }
        });
  }

  /** Without a description, the whole extent is read. */
  private void compare(MemberLink member, long extent, boolean isFirstVisit) {
    send(
        member,
        extent,
        new Sweep.Describe(
            context.members().nextRequest(),
            context.epoch(),
            snapshot.version() + 1,
            snapshot.version(),
            extent),
        response -> {
          if (!(response instanceof Sweep.Described described)) {
            reportExtent(extent, -1, false);
            return;
          }
          long changed =
              described.layers().changedSince(snapshot)
                  & ~described.layers().writtenAfter(restoredAfter);
          comparedExtents++;
          equalBlocks += isFirstVisit ? Long.bitCount(~changed) : 0;
          Optional<MemberLink> planned =
              isFirstVisit && changed != 0 ? plannedReplica() : Optional.empty();
          planned.ifPresentOrElse(
              it -> offer(it, extent, changed), () -> reportExtent(extent, changed, true));
        });
  }

  /** Reads of a snapshot go to the local replica, and its node lends the plan's heap. */
  private Optional<MemberLink> plannedReplica() {
    int local = context.members().localSlot();
    if (local < 0 || closed || budget.get().cachedExtents() == 0) {
      return Optional.empty();
    }
    return context.members().of(context.sets().readableMask() & 1L << local).stream().findFirst();
  }

  private void offer(MemberLink local, long extent, long changed) {
    send(
        local,
        extent,
        new Sweep.Locate(
            context.members().nextRequest(),
            context.epoch(),
            Address.ofExtent(snapshot.number(), extent),
            changed),
        response -> {
          long taken =
              response instanceof Sweep.Located located && !closed
                  ? add(extent, located.positions().only(changed), located.cachedExtents())
                  : 0;
          reportExtent(extent, changed & ~taken, true);
        });
  }

  /** Returns the blocks that the plan has taken. */
  private long add(long extent, BlockPositions positions, int cachedExtents) {
    if (plan == null && positions.isScattered()) {
      plan = new BulkPlan(budget.get());
      if (growsWindows) {
        plan.limit(Math.clamp(comparedExtents / 2, FIRST_WINDOW_EXTENTS, Integer.MAX_VALUE));
      }
    }
    if (plan == null) {
      return 0;
    }
    plan.limit(cachedExtents);
    plan.visit();
    return positions.isScattered() && plan.add(extent, positions) ? positions.mask() : 0;
  }

  private void reportExtent(long extent, long mask, boolean certainly) {
    for (BlockSpan span : BlockSpan.of(mask)) {
      report(extent * EXTENT_BLOCKS + span.from(), span.count(), certainly);
    }
  }

  private void report(long first, int blocks, boolean certainly) {
    long count = Math.min(blocks, Blocks.blocksIn(context.sizeBytes()) - first);
    if (count > 0) {
      listener.mayDiffer(first, (int) count, certainly);
    }
  }

  /**
   * @param then gets null after a disconnect
   */
  private void send(MemberLink member, long extent, Message request, Consumer<Message> then) {
    requested.add(extent);
    member.send(
        request,
        new ResponseHandler() {
          @Override
          public void onResponse(Message response, long now) {
            requested.remove(extent);
            then.accept(response);
            context.members().handleRefusal(member, response, now);
          }

          @Override
          public void onDisconnect() {
            requested.remove(extent);
            then.accept(null);
          }
        },
        context.now());
  }
}
