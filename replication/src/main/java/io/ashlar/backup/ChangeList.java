package io.ashlar.backup;

import io.ashlar.backup.SnapshotSource.Section;
import io.ashlar.model.Snapshot;
import java.util.BitSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The sections in which a snapshot differs from its base. A backup needs them twice, for its size
 * and for the upload, so they are kept as far as a few MiB allow. Belongs to one thread.
 */
final class ChangeList {
  private static final int BOUNDS_MAX = 1 << 20;
  private static final int SECTION_OVERHEAD = 16;

  private final SnapshotSource source;
  private final Optional<Snapshot> base;

  /** The first and end block of each run, for all changed sections below {@link #keptEnd}. */
  private final SortedMap<Integer, int[]> kept = new TreeMap<>();

  private int keptEnd;
  private int bounds;

  ChangeList(SnapshotSource source, Optional<Snapshot> base) {
    this.source = source;
    this.base = base;
  }

  void forEach(Set<Integer> except, Consumer<Section> action) {
    kept.forEach(
        (number, runs) -> {
          if (!except.contains(number)) {
            action.accept(expand(number, runs));
          }
        });
    for (Optional<Section> next = source.next(keptEnd, base);
        next.isPresent();
        next = source.next(next.get().number() + 1, base)) {
      if (bounds < BOUNDS_MAX) {
        keep(next.get());
      }
      next.filter(it -> !except.contains(it.number())).ifPresent(action);
    }
  }

  private void keep(Section section) {
    IntStream.Builder runs = IntStream.builder();
    int end;
    for (int from = section.blocks().nextSetBit(0);
        from >= 0;
        from = section.blocks().nextSetBit(end)) {
      end = section.blocks().nextClearBit(from);
      runs.add(from).add(end);
      bounds += 2;
    }
    kept.put(section.number(), runs.build().toArray());
    keptEnd = section.number() + 1;
    bounds += SECTION_OVERHEAD;
  }

  private static Section expand(int number, int[] runs) {
    BitSet blocks = new BitSet();
    for (int i = 0; i < runs.length; i += 2) {
      blocks.set(runs[i], runs[i + 1]);
    }
    return new Section(number, blocks);
  }
}
