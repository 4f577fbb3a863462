package io.ashlar.protocol.membership;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.block.TailEntry;
import io.ashlar.model.Version;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.ResponseHandler;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Data;
import io.ashlar.wire.Message.Done;
import io.ashlar.wire.Message.Outcome;
import io.ashlar.wire.Message.Read;
import io.ashlar.wire.Message.Sealed;
import io.ashlar.wire.Message.Sync;
import io.ashlar.wire.Message.Write;
import io.ashlar.wire.Message.WriteMode;
import io.ashlar.wire.Message.WriteRange;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Convergence after a takeover: makes the in-sync members identical before serving starts (I9). For
 * each block in any member's tail, the highest version is copied verbatim to the members that lack
 * it; then all sync. A write that is in no tail is below a watermark, so every member has it.
 * Applies are conditional on the version, so the steps are idempotent and commute.
 *
 * <p>If every replica of the highest version is corrupt and some member lacks it, the write was
 * never acknowledged, and that member's version replaces it.
 *
 * <p>After a lost connection the coordinator discards this object and seals again. Loop thread
 * only.
 */
final class Converger {
  private static final int WINDOW = 32;

  /** A block version and the mask of the members that hold it. */
  private record Copy(long block, long version, long holders) {}

  private final CoordinatorContext context;
  private final long members;
  private final long watermark;
  private final Deque<Runnable> steps = new ArrayDeque<>();
  private int running;
  private boolean cancelled;
  private boolean syncing;
  private boolean done;
  private long copied;

  Converger(CoordinatorContext context, Map<MemberLink, Sealed> sealed) {
    this.context = context;
    long mask = 0;
    long highest = 0;
    for (Map.Entry<MemberLink, Sealed> entry : sealed.entrySet()) {
      mask |= entry.getKey().bit();
      highest = Math.max(highest, entry.getValue().watermark());
    }
    this.members = mask;
    this.watermark = highest;
    plan(sealed);
  }

  private void plan(Map<MemberLink, Sealed> sealed) {
    Map<Long, Copy> best = new TreeMap<>();
    Map<TailEntry, Long> ranges = new TreeMap<>(Converger::compareRanges);
    sealed.forEach((member, response) -> {
      for (TailEntry entry : response.tail()) {
        if (entry.tombstone()) {
          ranges.merge(entry, member.bit(), (a, b) -> a | b);
        } else {
          addBlocks(best, entry, member.bit());
        }
      }
    });
    ranges.forEach((range, holders) -> steps.add(() -> sendRange(range, members & ~holders)));
    best.values().forEach(copy -> steps.add(() -> copy(copy, copy.holders)));
  }

  private static void addBlocks(Map<Long, Copy> best, TailEntry entry, long holder) {
    for (int i = 0; i < entry.blocks(); i++) {
      Copy mine = new Copy(entry.firstBlock() + i, entry.version() + i, holder);
      best.merge(mine.block, mine, Converger::higher);
    }
  }

  private static Copy higher(Copy a, Copy b) {
    if (a.version == b.version) {
      return new Copy(a.block, a.version, a.holders | b.holders);
    }
    return a.version > b.version ? a : b;
  }

  private static int compareRanges(TailEntry a, TailEntry b) {
    int byBlock = Long.compare(a.firstBlock(), b.firstBlock());
    int byLength = Long.compare(a.blocks(), b.blocks());
    return byBlock != 0
        ? byBlock
        : byLength != 0 ? byLength : Long.compare(a.version(), b.version());
  }

  boolean cancelled() {
    return cancelled;
  }

  void cancel() {
    cancelled = true;
  }

  boolean done() {
    return done;
  }

  long copied() {
    return copied;
  }

  void pump() {
    while (!cancelled && running < WINDOW && !steps.isEmpty()) {
      steps.poll().run();
    }
    if (!cancelled && running == 0 && steps.isEmpty()) {
      if (syncing) {
        done = true;
      } else {
        syncing = true;
        syncAll();
      }
    }
  }

  private void sendRange(TailEntry range, long lacking) {
    for (MemberLink member : context.members().of(lacking)) {
      send(
          member,
          new WriteRange(
              nextRequestId(),
              context.epoch(),
              watermark,
              range.firstBlock(),
              range.blocks(),
              range.version()));
    }
  }

  private void copy(Copy copy, long readable) {
    if ((members & ~copy.holders) == 0) {
      return;
    }
    List<MemberLink> sources = context.members().of(readable);
    if (sources.isEmpty()) {
      replaceCorrupt(copy, members & ~copy.holders);
      return;
    }
    MemberLink source = sources.getFirst();
    read(
        source,
        copy.block,
        run -> {
          if (run.kinds()[0] == BlockKind.CORRUPT) {
            run.release();
            copy(copy, readable & ~source.bit());
          } else {
            replicate(run, WriteMode.IF_NEWER, members & ~copy.holders);
          }
        });
  }

  /**
   * The highest version is corrupt on all its holders: falls back to the other members' version.
   */
  private void replaceCorrupt(Copy copy, long readable) {
    List<MemberLink> sources = context.members().of(readable);
    if (sources.isEmpty()) {
      return;
    }
    MemberLink source = sources.getFirst();
    read(
        source,
        copy.block,
        run -> {
          if (run.kinds()[0] == BlockKind.CORRUPT) {
            run.release();
            replaceCorrupt(copy, readable & ~source.bit());
          } else {
            replicate(run, WriteMode.EXACT, members & ~source.bit());
          }
        });
  }

  private void replicate(BlockRun run, WriteMode mode, long to) {
    for (MemberLink member : context.members().of(to)) {
      if (run.payload() != null) {
        run.payload().retain();
      }
      copied++;
      send(member, new Write(nextRequestId(), context.epoch(), watermark, mode, run));
    }
    run.release();
  }

  private void syncAll() {
    for (MemberLink member : context.members().of(members)) {
      send(member, new Sync(nextRequestId(), context.epoch(), watermark));
    }
    if (running == 0) {
      done = true;
    }
  }

  private interface RunConsumer {
    void accept(BlockRun run);
  }

  private void read(MemberLink member, long block, RunConsumer consumer) {
    running++;
    member.send(
        new Read(nextRequestId(), context.epoch(), block, 1),
        new ResponseHandler() {
          @Override
          public void onResponse(Message response, long now) {
            running--;
            if (cancelled || !(response instanceof Data data)) {
              unexpected(member, response, now);
            } else {
              consumer.accept(data.run());
            }
          }

          @Override
          public void onDisconnect() {
            cancelled = true;
          }
        },
        context.now());
  }

  private void send(MemberLink member, Message request) {
    running++;
    member.send(
        request,
        new ResponseHandler() {
          @Override
          public void onResponse(Message response, long now) {
            running--;
            if (response instanceof Done done && done.outcome() == Outcome.OK) {
              member.health().applied(highest(request));
            } else {
              unexpected(member, response, now);
            }
          }

          @Override
          public void onDisconnect() {
            cancelled = true;
          }
        },
        context.now());
  }

  /** The highest version that the request writes; none for a sync. */
  private static long highest(Message request) {
    return switch (request) {
      case Write write -> Arrays.stream(write.run().versions()).max().orElse(Version.NONE);
      case WriteRange range -> range.version();
      default -> Version.NONE;
    };
  }

  private void unexpected(MemberLink member, Message response, long now) {
    cancelled = true;
    if (response instanceof Done done && done.outcome() != Outcome.OK) {
      context.monitor().memberFailed(member);
    } else {
      context.members().handleRefusal(member, response, now);
    }
  }

  private long nextRequestId() {
    return context.members().nextRequest();
  }
}
