package io.ashlar.backup;

import io.ashlar.backup.SnapshotSource.Section;
import io.ashlar.model.Snapshot;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The sections in which a snapshot differs from its base. A backup needs them twice, for its size
 * and for the upload, so they are kept as far as a few MiB allow. Belongs to one thread.
 */
final class ChangeList {
  private static final int RANGES_MAX = 1 << 19;
  private static final int SECTION_OVERHEAD = 8;

  private final SnapshotSource source;
  private final Optional<Snapshot> base;

  /** All changed sections up to the last key. */
  private final NavigableMap<Integer, BlockRanges> kept = new TreeMap<>();

  private int ranges;

  ChangeList(SnapshotSource source, Optional<Snapshot> base) {
    this.source = source;
    this.base = base;
  }

  /** In address order. It asks the source for a section only when that is needed. */
  Stream<Section> except(Set<Integer> skipped) {
    return Stream.iterate(next(0), Optional::isPresent, it -> next(it.orElseThrow().number() + 1))
        .map(Optional::orElseThrow)
        .filter(it -> !skipped.contains(it.number()));
  }

  private Optional<Section> next(int fromSection) {
    Map.Entry<Integer, BlockRanges> known = kept.ceilingEntry(fromSection);
    if (known != null) {
      return Optional.of(known.getValue().expand());
    }
    Optional<Section> found = source.next(fromSection, base);
    if (found.isPresent() && ranges < RANGES_MAX) {
      BlockRanges compact = BlockRanges.of(found.get());
      kept.put(compact.section(), compact);
      ranges += compact.ranges() + SECTION_OVERHEAD;
    }
    return found;
  }
}
