package io.ashlar.store.gc;

import io.ashlar.store.format.LogEntry;
import io.ashlar.store.segment.PlacedEntry;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** The order in which the cleaner moves a segment's entries. Pure. */
final class CleaningOrder {
  private static final Comparator<PlacedEntry> BY_ADDRESS =
      Comparator.comparing((PlacedEntry it) -> it.entry().isBlock())
          .thenComparingInt(it -> it.entry().replica())
          .thenComparingLong(it -> it.entry().first());

  /** Packs replica and block into one long. A collision only makes the count of runs inexact. */
  private static final int REPLICA_SHIFT = 40;

  private CleaningOrder() {}

  /**
   * Address order if that at least halves the number of runs, as for interleaved streams. Scattered
   * blocks gain no neighbours from sorting, and are cheaper to read in log order.
   */
  static List<PlacedEntry> of(List<PlacedEntry> logOrder) {
    // Decide on primitives: sorting the entries of every victim slows down random writes.
    long[] addresses = blockAddresses(logOrder);
    int runsInLogOrder = runs(addresses);
    Arrays.sort(addresses);
    return 2 * runs(addresses) <= runsInLogOrder
        ? logOrder.stream().sorted(BY_ADDRESS).toList()
        : logOrder;
  }

  private static long[] blockAddresses(List<PlacedEntry> entries) {
    long[] addresses = new long[entries.size()];
    int count = 0;
    for (PlacedEntry placed : entries) {
      LogEntry entry = placed.entry();
      if (entry.isBlock()) {
        addresses[count++] = ((long) entry.replica() << REPLICA_SHIFT) + entry.first();
      }
    }
    return Arrays.copyOf(addresses, count);
  }

  private static int runs(long[] addresses) {
    int runs = 0;
    for (int i = 0; i < addresses.length; i++) {
      boolean continues =
          i > 0 && (addresses[i] == addresses[i - 1] || addresses[i] == addresses[i - 1] + 1);
      runs += continues ? 0 : 1;
    }
    return runs;
  }
}
