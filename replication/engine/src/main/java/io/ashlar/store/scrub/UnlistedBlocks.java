package io.ashlar.store.scrub;

import io.ashlar.env.Timers;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.model.Version;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.MapCache.Need;
import io.ashlar.store.map.Place;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.replica.OpenReplica;
import io.ashlar.store.segment.Segments;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Finds the live blocks of segments that have lost their summary, by a walk over all maps, and has
 * them verified. What destroys a summary and a batch header usually destroys blocks as well. Loop
 * thread only.
 */
final class UnlistedBlocks {
  /** After each extent, which leaves the loop to the clients. */
  private static final long PAUSE_NANOS = 200_000;

  private record Walk(OpenReplica replica, VolumeMap map) {}

  private final Timers timers;
  private final Segments segments;
  private final MapCache cache;
  private final Supplier<Collection<OpenReplica>> replicas;
  private final Deque<Walk> walks = new ArrayDeque<>();
  private final Set<Integer> waiting = new HashSet<>();
  private Set<Integer> searched = Set.of();
  private boolean stopped;

  UnlistedBlocks(
      Timers timers,
      Segments segments,
      MapCache cache,
      Supplier<Collection<OpenReplica>> replicas) {
    this.timers = timers;
    this.segments = segments;
    this.cache = cache;
    this.replicas = replicas;
  }

  /** Segments that arrive during a search share the next one. */
  void search(int segment) {
    waiting.add(segment);
    if (walks.isEmpty()) {
      nextMap();
    }
  }

  void stop() {
    stopped = true;
  }

  private void nextMap() {
    if (walks.isEmpty() && !waiting.isEmpty()) {
      searched = Set.copyOf(waiting);
      waiting.clear();
      for (OpenReplica replica : replicas.get()) {
        replica.content().maps().forEach(map -> walks.add(new Walk(replica, map)));
      }
    }
    if (!walks.isEmpty()) {
      timers.after(PAUSE_NANOS, () -> step(0));
    }
  }

  private void step(long fromExtent) {
    if (stopped) {
      return;
    }
    Walk walk = walks.element();
    long extent = walk.map.nextExtentAbove(Version.NONE, fromExtent); // a dropped map is empty
    if (extent < 0) {
      walks.remove();
      nextMap();
      return;
    }
    long first = extent << Blocks.EXTENT_SHIFT;
    cache.hold(
        walk.map,
        first,
        first + 1,
        Need.READ,
        Version.NONE,
        (Hold hold) -> {
          if (hold != null && !stopped) {
            if (hasSearchedBlock(walk.map, first)) {
              walk.replica
                  .repairQueue()
                  .add(Address.of(walk.map.snapshot(), first) >>> Blocks.EXTENT_SHIFT);
            }
            hold.release();
            timers.after(PAUSE_NANOS, () -> step(extent + 1));
          }
        });
  }

  private boolean hasSearchedBlock(VolumeMap map, long first) {
    for (long block = first; block < first + Blocks.EXTENT_BLOCKS; block++) {
      long place = map.place(block);
      if (Place.isData(place) && searched.contains(segments.segmentOf(Place.pageNumber(place)))) {
        return true;
      }
    }
    return false;
  }
}
