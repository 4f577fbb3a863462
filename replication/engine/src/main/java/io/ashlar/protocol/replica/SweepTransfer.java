package io.ashlar.protocol.replica;

import io.ashlar.block.BlockRun;
import io.ashlar.model.Address;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.schedule.AdaptiveWindow;
import io.ashlar.store.schedule.IoClass;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Flow control for one sweep. Its steps wait here for a source, for the live stream, for the
 * coordinator's grant and the window, or for a retry. None resumes after the end. Loop thread only.
 */
final class SweepTransfer {
  /** An interruption loses what is in flight, which is at most about this much time. */
  private static final long TARGET_NANOS = 400_000_000;

  private record Fetch(int blocks, Consumer<Runnable> start) {}

  private record Behind(long version, Runnable then) {}

  private final SweepContext context;
  private final long liveFrom;
  private final Runnable onProgress;
  private final SourceLinks sources;

  /** In blocks, from their request until they are applied. */
  private final AdaptiveWindow window = new AdaptiveWindow(TARGET_NANOS, 64, 128, 2_048);

  private final Deque<Fetch> fetches = new ArrayDeque<>();
  private final List<Behind> behind = new ArrayList<>();
  private final List<Runnable> retries = new ArrayList<>();
  private long grantedBlocks;
  private final List<Runnable> awaitingRelease = new ArrayList<>();
  private boolean released;
  private int fetching;
  private long receivedBytes;
  private Outcome outcome = Outcome.OK;
  private boolean closed;

  /**
   * @param onProgress called whenever the sweep may be able to continue, or has failed
   */
  SweepTransfer(SweepContext context, long liveFrom, Runnable onProgress) {
    this.context = context;
    this.liveFrom = liveFrom;
    this.onProgress = onProgress;
    this.sources = new SourceLinks(context);
  }

  /** Writes from this version on arrive in the live stream. */
  long liveFrom() {
    return liveFrom;
  }

  long receivedBytes() {
    return receivedBytes;
  }

  void received(long bytes) {
    receivedBytes += bytes;
  }

  /** OK unless the attempt has failed. */
  Outcome outcome() {
    return outcome;
  }

  boolean isClosed() {
    return closed;
  }

  void grant(long blocks, List<Message.Source> inSync) {
    if (!closed) {
      grantedBlocks = blocks;
      sources.update(inSync);
    }
    pump();
  }

  /** {@link SourceLinks#prefer}. */
  void prefer(List<Message.Source> inSync, long nearMask) {
    sources.prefer(inSync, nearMask);
  }

  void revoke() {
    grantedBlocks = 0;
  }

  boolean isGranted() {
    return grantedBlocks > 0 && !closed;
  }

  boolean isExhausted() {
    return !isGranted() && fetching == 0;
  }

  void pump() {
    while (isGranted() && window.isOpen() && !fetches.isEmpty()) {
      start(fetches.poll());
    }
    onProgress.run();
  }

  /**
   * @param start runs its argument once the blocks are applied or given up
   */
  void fetch(int blocks, Consumer<Runnable> start) {
    fetches.add(new Fetch(blocks, start));
    pump();
  }

  private void start(Fetch fetch) {
    long startedAt = context.clock().nanos();
    grantedBlocks -= fetch.blocks;
    fetching++;
    window.started(fetch.blocks);
    fetch.start.accept(
        unlessClosed(() -> {
          fetching--;
          window.completed(fetch.blocks, context.clock().nanos() - startedAt);
          pump();
        }));
  }

  /** {@link SourceLinks#choose}. */
  void chooseSource(Set<Long> excluded, Consumer<SourceLink> then, Runnable ifNone) {
    sources.choose(
        excluded, source -> unlessClosed(() -> source.ifPresentOrElse(then, ifNone)).run());
  }

  /**
   * Waits until the target has applied the live stream as far as a source had. Copying a write
   * ahead of the stream would put it on the wrong side of a snapshot.
   */
  void afterStream(long version, Runnable then) {
    if (version < liveFrom) {
      unlessClosed(then).run();
    } else if (version <= context.blockIo().highestReceived()) {
      context.blockIo().afterEarlier(unlessClosed(then));
    } else {
      behind.add(new Behind(version, then));
    }
  }

  void streamAdvanced() {
    if (!behind.isEmpty()) {
      List<Behind> all = List.copyOf(behind);
      behind.clear();
      all.forEach(each -> afterStream(each.version, each.then));
    }
  }

  /** Receives a result of the target's own store. An error fails the attempt. */
  <T> BiConsumer<ReplicaStore.Result, T> ifOk(Consumer<T> then) {
    return (result, value) -> {
      if (result != ReplicaStore.Result.OK) {
        fail(BlockIo.outcome(result), "the store returned " + result);
      } else if (!closed) {
        then.accept(value);
      }
    };
  }

  /** Runs writes to the target's store at once, and reports the worst result. */
  void apply(List<Consumer<ReplicaStore.Callback>> writes, ReplicaStore.Callback done) {
    Runnable endApply = context.blockIo().applyStarted();
    List<ReplicaStore.Result> results = new ArrayList<>();
    ReplicaStore.Callback one =
        result -> {
          results.add(result);
          if (results.size() > writes.size()) {
            endApply.run();
            done.done(Collections.max(results));
          }
        };
    writes.forEach(write -> write.accept(one));
    one.done(ReplicaStore.Result.OK);
  }

  /**
   * Takes ownership of the runs, and writes them when the scheduler of this block's disk allows.
   * They replace anything but the live stream's writes.
   */
  void write(long block, List<BlockRun> runs, ReplicaStore.Callback then) {
    int bytes = runs.stream().mapToInt(run -> run.payloadOffset(run.count())).sum();
    context
        .store()
        .admit(
            block,
            IoClass.RESYNC,
            bytes,
            end -> {
              if (closed) {
                runs.forEach(BlockRun::release);
                end.run();
                return;
              }
              apply(
                  runs.stream().map(this::replacement).toList(),
                  result -> {
                    end.run();
                    then.done(result);
                  });
            });
  }

  private Consumer<ReplicaStore.Callback> replacement(BlockRun run) {
    long keepFrom = Address.snapshot(run.firstBlock()) == 0 ? liveFrom : Long.MAX_VALUE;
    return end -> context.store().replace(run, keepFrom, end);
  }

  /** A write has found the pool full. The step runs once the sweep has freed what it can. */
  void awaitRelease(Runnable step) {
    awaitingRelease.add(step);
  }

  boolean lackedSpace() {
    return !awaitingRelease.isEmpty();
  }

  boolean hasReleased() {
    return released;
  }

  void released() {
    released = true;
    awaitingRelease.forEach(this::later);
    awaitingRelease.clear();
  }

  /** Runs the step at the next tick. */
  void later(Runnable step) {
    retries.add(unlessClosed(step));
  }

  void tick() {
    List<Runnable> due = List.copyOf(retries);
    retries.clear();
    sources.tick();
    due.forEach(Runnable::run);
  }

  private Runnable unlessClosed(Runnable step) {
    return () -> {
      if (!closed) {
        step.run();
      }
    };
  }

  void fail(Outcome failure, String reason) {
    if (!closed) {
      context.log("event=pull_aborted reason=\"" + reason + "\"");
      outcome = failure;
      close();
      onProgress.run();
    }
  }

  void close() {
    closed = true;
    fetches.clear();
    behind.clear();
    sources.close();
  }
}
