package io.ashlar.store.gc;

import static io.ashlar.model.Blocks.EXTENT_SHIFT;

import io.ashlar.env.Timers;
import io.ashlar.model.Version;
import io.ashlar.store.map.BufferBudget;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.MapUpdate;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.replica.OpenReplica;
import io.ashlar.store.replica.ReplicaContent;
import io.ashlar.store.segment.Segments;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Merges a disk's buffered map updates into their leaves, in laps over all replicas in address
 * order. It runs while the buffer is over its limit, while garbage collection waits for the space
 * of replaced and moved blocks, and after the updates have ceased. Loop thread only.
 */
public final class BufferSweeper {
  private static final long IDLE_NANOS = 5_000_000_000L;

  /** A commit waits behind the reads of a step, so steps are short while the sweep keeps up. */
  private static final int GENTLE_EXTENTS = 32;

  /** Callbacks into the engine. */
  public interface Host {
    /** The first replica from this number on, or null. */
    OpenReplica replicaFrom(int number);

    Collection<OpenReplica> replicas();

    /** Runs a step that reads the disk, in its turn. It runs its argument when it has ended. */
    void admitLookup(Consumer<Runnable> lookup);

    /** A step has ended. */
    void swept(int updates);
  }

  /** A point on the sweep's endless way. */
  record Position(long lap, int replica, long extent) {
    static final Comparator<Position> ORDER =
        Comparator.comparingLong(Position::lap)
            .thenComparingInt(Position::replica)
            .thenComparingLong(Position::extent);
  }

  private final Timers timers;
  private final Segments segments;
  private final MapCache cache;
  private final BufferBudget budget;
  private final Host host;

  /** Behind the running step, and behind the last one that has ended. */
  private Position next = new Position(0, 0, 0);

  private Position done = next;
  private boolean busy;
  private boolean hurried;
  private boolean mayBeCrowded = true;
  private boolean watching;
  private boolean updated;
  private boolean idle;
  private boolean stopped;

  public BufferSweeper(Timers timers, Segments segments, MapCache cache, Host host) {
    this.timers = timers;
    this.segments = segments;
    this.cache = cache;
    this.budget = cache.bufferBudget();
    this.host = host;
  }

  public void stop() {
    stopped = true;
  }

  /** The buffer has grown, or was recovered. */
  public void updateBuffered(boolean crowded) {
    mayBeCrowded |= crowded;
    updated = true;
    idle = false;
    if (!watching && budget.updates() > 0) {
      watch();
    }
    pump();
  }

  private void watch() {
    watching = true;
    updated = false;
    timers.after(
        IDLE_NANOS,
        () -> {
          watching = false;
          if (updated && !stopped) {
            watch();
          } else {
            idle = true;
            pump();
          }
        });
  }

  /** Sets whether garbage collection waits for the sweep. */
  void setHurried(boolean value) {
    hurried = value;
    pump();
  }

  /** The position by which all updates that are buffered now are merged. */
  Position afterOneLap() {
    return new Position(next.lap + 1, next.replica, next.extent);
  }

  boolean hasPassed(Position position) {
    return budget.updates() == 0 || Position.ORDER.compare(done, position) >= 0;
  }

  /** Schedules a step if one is due. Deferred, because the caller may be changing a map. */
  public void pump() {
    if (!busy && (isDue() || (mayBeCrowded && budget.updates() > 0)) && !stopped) {
      busy = true;
      timers.after(0, this::step);
    }
  }

  private boolean isDue() {
    return budget.updates() > 0 && (idle || hurried || budget.isOverLimit());
  }

  private boolean isBehind() {
    return idle || hurried || budget.isNearlyFull();
  }

  private int stepExtents() {
    return isBehind() ? cache.sweepExtents() : Math.min(GENTLE_EXTENTS, cache.sweepExtents());
  }

  private void step() {
    if (stopped || (mayBeCrowded && sweepCrowded())) {
      return;
    }
    if (isDue()) {
      sweepNext();
    } else {
      busy = false;
    }
  }

  private boolean sweepCrowded() {
    for (OpenReplica replica : host.replicas()) {
      long first = replica.content().map().buffer().takeCrowded();
      if (first >= 0) {
        sweep(replica, first, first + VolumeMap.EXTENTS_IN_NODE, 0);
        return true;
      }
    }
    mayBeCrowded = false;
    return false;
  }

  /** The buffer has an update, so the search ends within a lap. */
  private void sweepNext() {
    while (true) {
      OpenReplica replica = host.replicaFrom(next.replica);
      if (replica == null) {
        next = new Position(next.lap + 1, 0, 0);
        continue;
      }
      ReplicaContent content = replica.content();
      long first =
          content.map().buffer().nextExtent(content.number() == next.replica ? next.extent : 0);
      if (first >= 0) {
        long end =
            Math.min(first + stepExtents(), VolumeMap.firstExtentOf(VolumeMap.midOf(first) + 1));
        next = new Position(next.lap, content.number(), end);
        sweep(replica, first, end, 0);
        return;
      }
      next = new Position(next.lap, content.number() + 1, 0);
    }
  }

  /** Merges extents under one interior page, in parts whose leaves fit among the dirty pages. */
  private void sweep(OpenReplica replica, long from, long end, int merged) {
    ReplicaContent content = replica.content();
    long first = content.map().buffer().nextExtent(from);
    if (first < 0 || first >= end) {
      done = next;
      busy = false;
      host.swept(merged);
      pump();
      return;
    }
    long until = Math.min(end, first + stepExtents());
    int updates = content.map().buffer().updatesIn(first, until).size();
    Runnable rest =
        () ->
            timers.after(
                0,
                () -> {
                  if (!stopped) {
                    sweep(replica, until, end, merged + updates);
                  }
                });
    host.admitLookup(endTurn ->
        cache.hold(
            content.map(),
            first << EXTENT_SHIFT,
            until << EXTENT_SHIFT,
            MapCache.Need.SWEEP,
            Version.NONE,
            hold -> {
              endTurn.run();
              if (hold != null) {
                List<MapUpdate> moves = content.map().buffer().updatesIn(first, until);
                reportLost(replica, first, until);
                settleMoves(content, moves, hold, rest);
              }
            }));
  }

  /**
   * The rewritten leaves go to an open segment, where the scrub would not find their lost blocks.
   */
  private static void reportLost(OpenReplica replica, long first, long end) {
    LongStream.range(first, end)
        .filter(replica.content().map()::hasLostBlocks)
        .forEach(replica.repairQueue()::add);
  }

  private void settleMoves(
      ReplicaContent content, List<MapUpdate> moves, Hold leaves, Runnable then) {
    // The first lap meets all recovered moves.
    new SnapshotMoves(
            cache,
            segments,
            content,
            moves,
            next.lap == 0,
            () -> {
              leaves.release();
              then.run();
            })
        .start(!isBehind());
  }
}
