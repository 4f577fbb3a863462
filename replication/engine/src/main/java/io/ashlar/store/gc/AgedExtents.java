package io.ashlar.store.gc;

import io.ashlar.model.Version;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.replica.OpenReplica;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Walks the extents that may have become scattered, in rounds. The first round of a process visits
 * all of them, so nothing is stored. Later ones visit what has changed. Loop thread only.
 */
final class AgedExtents {
  /** By replica, the version up to which its extents were visited. */
  private final Map<Integer, Long> visited = new HashMap<>();

  private final Deque<OpenReplica> round = new ArrayDeque<>();

  // The walk of the round's first replica.
  private long nextExtent;
  private long above;

  boolean isEmpty() {
    return round.isEmpty();
  }

  /** Starts a round, if any replica has changed. */
  void beginRound(Collection<OpenReplica> replicas) {
    visited.keySet().retainAll(replicas.stream().map(it -> it.content().number()).toList());
    for (OpenReplica replica : replicas) {
      long before = visited.getOrDefault(replica.content().number(), Version.NONE);
      if (replica.content().map().highestVersion() > before) {
        round.add(replica);
      }
    }
  }

  /** The replica received copied blocks, whose versions do not show that they are new here. */
  void copiedTo(int replica) {
    visited.remove(replica);
  }

  /** Null at the end of the round. */
  ScannedExtents.Extent take() {
    for (; !round.isEmpty(); round.remove(), nextExtent = 0) {
      OpenReplica replica = round.peek();
      if (replica.isDeleted()) {
        continue;
      }
      VolumeMap map = replica.content().map();
      int number = replica.content().number();
      if (nextExtent == 0) {
        above = visited.getOrDefault(number, Version.NONE);
        visited.put(number, map.highestVersion());
      }
      long extent = map.nextExtentAbove(above, nextExtent);
      if (extent >= 0) {
        nextExtent = extent + Math.max(1, map.wholeTombstones(extent));
        return new ScannedExtents.Extent(number, extent);
      }
    }
    return null;
  }
}
