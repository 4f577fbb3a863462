package io.ashlar.store.pool;

import static io.ashlar.model.Invariants.check;

import io.ashlar.store.SpaceUse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * A replica's space reservation in a pool. The destination of future writes is unknown, so every
 * disk reserves the full amount. Invariant: a disk that cannot do so holds and receives no shard of
 * the replica; otherwise the reservation fails. Loop thread only.
 */
final class SpaceReservation {
  private final Map<PoolDisk, Part> reserving = new LinkedHashMap<>();
  private final Map<PoolDisk, Part> full = new LinkedHashMap<>();
  private final Predicate<PoolDisk> canRelease;
  private int blocks;

  /**
   * @param canRelease whether the replica can do without a disk that is full
   */
  SpaceReservation(Predicate<PoolDisk> canRelease) {
    this.canRelease = canRelease;
  }

  /** Extends the current reservation to a disk, or marks the disk as full. */
  void add(PoolDisk disk, Part part) {
    if (blocks == 0 || part.reserve(blocks, SpaceUse.GROWTH)) {
      reserving.put(disk, part);
    } else {
      full.put(disk, part);
    }
  }

  void remove(PoolDisk disk) {
    reserving.remove(disk);
    full.remove(disk);
  }

  /**
   * Disks that may receive a shard. Filters failed ones, of which deleted replicas are not
   * notified.
   */
  List<PoolDisk> candidates() {
    retryFullDisks();
    return reserving.keySet().stream().filter(disk -> !disk.isOffline()).toList();
  }

  /** Retries full disks, because an attached volume's reservation never drops to zero. */
  private void retryFullDisks() {
    Map<PoolDisk, Part> before = new LinkedHashMap<>(full);
    full.clear();
    before.forEach(this::add);
  }

  boolean reserve(int more, SpaceUse use) {
    List<PoolDisk> asked = new ArrayList<>();
    List<PoolDisk> refusing = new ArrayList<>();
    for (Map.Entry<PoolDisk, Part> each : reserving.entrySet()) {
      if (each.getValue().reserve(more, use)) {
        asked.add(each.getKey());
      } else {
        refusing.add(each.getKey());
      }
    }
    if (asked.isEmpty() || !refusing.stream().allMatch(canRelease)) {
      asked.forEach(disk -> reserving.get(disk).unreserve(more));
      return false;
    }
    for (PoolDisk disk : refusing) {
      Part part = reserving.remove(disk);
      part.unreserve(blocks);
      full.put(disk, part);
    }
    blocks += more;
    return true;
  }

  void unreserve(int fewer) {
    reserving.values().forEach(part -> part.unreserve(fewer));
    subtract(fewer);
  }

  /** Releases blocks on the disks that a write does not go to. */
  void use(DiskRange there, int used) {
    reserving.forEach((disk, part) -> {
      if (disk != there.disk() && disk != there.mirror()) {
        part.unreserve(used);
      }
    });
    subtract(used);
  }

  private void subtract(int fewer) {
    check(fewer <= blocks, "Released %s blocks, but only %s are reserved", fewer, blocks);
    blocks -= fewer;
    if (blocks == 0) {
      reserving.putAll(full);
      full.clear();
    }
  }
}
