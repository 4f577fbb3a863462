package io.ashlar.protocol.snapshot;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.model.Blocks;
import io.ashlar.model.Snapshot;
import io.ashlar.model.internal.BlockSpan;
import io.ashlar.model.internal.ChangedExtents;
import io.ashlar.model.internal.Feature;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.ResponseHandler;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.wire.Message;
import io.ashlar.wire.internal.Sweep;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Finds the blocks that may differ from a snapshot, by asking any in-sync member. From feature
 * level 4 it skips holes and compares versions, so that unchanged blocks are not read. Loop thread
 * only.
 */
final class RollbackScan {
  private static final int REQUESTS_MAX = 16;
  private static final long RETRY_NANOS = 1_000_000_000L;

  /** Receives blocks within one extent. */
  interface Listener {
    void mayDiffer(long firstBlock, int count);
  }

  private final CoordinatorContext context;
  private final Snapshot snapshot;
  private final Listener listener;
  private final Deque<Long> toCompare = new ArrayDeque<>();
  private long nextToList;
  private int inFlight;
  private long retryAt;
  private long equalBlocks;

  RollbackScan(CoordinatorContext context, Snapshot snapshot, Listener listener) {
    this.context = context;
    this.snapshot = snapshot;
    this.listener = listener;
  }

  boolean isFinished() {
    return nextToList == ChangedExtents.END && toCompare.isEmpty() && inFlight == 0;
  }

  /** Requires that it is finished. */
  void restart() {
    nextToList = 0;
  }

  /** The extents below this one have been handed out. */
  long position() {
    return toCompare.isEmpty() ? nextToList : toCompare.peek();
  }

  long equalBlocks() {
    return equalBlocks;
  }

  void pump() {
    List<MemberLink> readable = context.members().of(context.sets().readableMask());
    if (readable.isEmpty() || context.now() < retryAt) {
      return;
    }
    while (inFlight < REQUESTS_MAX && !toCompare.isEmpty()) {
      compare(readable.getFirst(), toCompare.poll());
    }
    if (inFlight == 0 && nextToList < ChangedExtents.END) {
      list(readable.getFirst());
    }
  }

  private void list(MemberLink member) {
    long id = context.members().nextRequest();
    Message request =
        context.members().allSupport(Feature.SWEEPS.level())
            ? new Sweep.ListChanges(id, context.epoch(), snapshot.version(), nextToList)
            : new Message.ListExtents(id, context.epoch(), snapshot.version(), nextToList);
    send(
        member,
        request,
        response -> {
          if (response instanceof Sweep.Changes changes) {
            changes.page().extentsWithData().forEach(toCompare::add);
            nextToList = changes.page().end();
          } else if (response instanceof Message.Extents found) {
            Arrays.stream(found.extents()).forEach(extent -> report(extent, -1));
            nextToList = found.nextExtent() < 0 ? ChangedExtents.END : found.nextExtent();
          } else {
            retryAt = context.now() + RETRY_NANOS;
          }
        });
  }

  /** Without a description, the whole extent is read. */
  private void compare(MemberLink member, long extent) {
    send(
        member,
        new Sweep.Describe(
            context.members().nextRequest(),
            context.epoch(),
            snapshot.version() + 1,
            snapshot.version(),
            extent),
        response ->
            report(
                extent,
                response instanceof Sweep.Described described
                    ? described.layers().changedSince(snapshot)
                    : -1));
  }

  private void report(long extent, long mask) {
    equalBlocks += Long.bitCount(~mask);
    for (BlockSpan span : BlockSpan.of(mask)) {
      long first = extent * EXTENT_BLOCKS + span.from();
      long count = Math.min(span.count(), Blocks.blocksIn(context.sizeBytes()) - first);
      if (count > 0) {
        listener.mayDiffer(first, (int) count);
      }
    }
  }

  /**
   * @param then gets null after a disconnect
   */
  private void send(MemberLink member, Message request, Consumer<Message> then) {
    inFlight++;
    member.send(
        request,
        new ResponseHandler() {
          @Override
          public void onResponse(Message response, long now) {
            inFlight--;
            then.accept(response);
            context.members().handleRefusal(member, response, now);
          }

          @Override
          public void onDisconnect() {
            inFlight--;
            then.accept(null);
          }
        },
        context.now());
  }
}
