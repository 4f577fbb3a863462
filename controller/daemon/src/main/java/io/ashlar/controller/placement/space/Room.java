package io.ashlar.controller.placement.space;

import io.ashlar.controller.state.VolumeRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** How much more data the volumes can take, after their copies and the room for a rebuild. Pure. */
public final class Room {
  private static final int DEFAULT_COPIES = 3;

  private Room() {}

  /** One node's pool in a disk class. */
  record Pool(long freeBytes, long usedBytes) {}

  /** Over all disk classes, if new data gets as many copies as any volume has now. */
  public static long bytes(Ledger ledger) {
    int copies =
        ledger.volumes().stream()
            .filter(VolumeRecord::visible)
            .mapToInt(it -> it.spec().copies())
            .max()
            .orElse(DEFAULT_COPIES);
    Map<String, List<Pool>> classes = new HashMap<>();
    for (Account account : ledger.accounts()) {
      if (account.isMeasured() && account.node().node().reachable()) {
        long free =
            account.freeAfter(Claim.Kind.RESTORE) - ledger.policy().floorBytes(account.pool());
        classes
            .computeIfAbsent(account.pool().name(), _ -> new ArrayList<>())
            .add(new Pool(Math.max(0, free), account.committedBytes()));
      }
    }
    return classes.values().stream().mapToLong(it -> bytes(it, Math.min(copies, it.size()))).sum();
  }

  static long bytes(List<Pool> pools, int copies) {
    List<Long> free =
        pools.stream().map(Pool::freeBytes).sorted(Comparator.reverseOrder()).toList();
    long total = free.stream().mapToLong(it -> it).sum();
    // A node takes at most one copy, so each of the largest nodes may have space that is of no use.
    long room = Long.MAX_VALUE;
    long rest = total;
    for (int skipped = 0; skipped < copies; skipped++) {
      room = Math.min(room, rest / (copies - skipped));
      rest -= free.get(skipped);
    }
    // With no node to spare, nothing could be rebuilt whatever the free space.
    if (pools.size() > copies) {
      for (Pool lost : pools) {
        room = Math.min(room, Math.max(0, total - lost.freeBytes - lost.usedBytes) / copies);
      }
    }
    return room;
  }
}
