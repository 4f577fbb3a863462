package io.ashlar.store.gc;

import io.ashlar.store.format.LogEntry;
import io.ashlar.store.segment.PlacedEntry;
import java.util.Comparator;
import java.util.List;

/** The order in which the cleaner moves a segment's entries. Pure. */
final class CleaningOrder {
  private static final Comparator<PlacedEntry> BY_ADDRESS =
      Comparator.comparing((PlacedEntry it) -> it.entry().isBlock())
          .thenComparingInt(it -> it.entry().replica())
          .thenComparingLong(it -> it.entry().first());

  private CleaningOrder() {}

  /**
   * Address order if that at least halves the number of runs, as for interleaved streams. Scattered
   * blocks gain no neighbours from sorting, and are cheaper to read in log order.
   */
  static List<PlacedEntry> of(List<PlacedEntry> logOrder) {
    List<PlacedEntry> sorted = logOrder.stream().sorted(BY_ADDRESS).toList();
    return 2 * runs(sorted) <= runs(logOrder) ? sorted : logOrder;
  }

  private static int runs(List<PlacedEntry> entries) {
    int runs = 0;
    LogEntry last = null;
    for (PlacedEntry placed : entries) {
      LogEntry entry = placed.entry();
      if (entry.isBlock()) {
        boolean continues =
            last != null
                && last.replica() == entry.replica()
                && (entry.first() == last.first() || entry.first() == last.first() + 1);
        runs += continues ? 0 : 1;
        last = entry;
      }
    }
    return runs;
  }
}
