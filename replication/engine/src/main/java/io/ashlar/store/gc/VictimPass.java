package io.ashlar.store.gc;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.store.format.LogEntry;
import io.ashlar.store.map.Place;
import io.ashlar.store.segment.PlacedEntry;
import io.ashlar.store.segment.Segments;
import java.util.List;

/** One pass of the {@link SegmentCleaner} over a segment, and the shortcuts that it has taken. */
final class VictimPass {
  final int segment;

  /** The segment may be freed and reused during the lookups. */
  final long sequence;

  boolean tookShortcut;

  /** Whether the blocks may move without a lookup. */
  boolean mayBuffer;

  /** Whether any has. */
  boolean buffered;

  private final Segments segments;
  private final boolean second;

  VictimPass(Segments segments, int segment, boolean second) {
    this.segments = segments;
    this.segment = segment;
    this.sequence = segments.sequence(segment);
    this.second = second;
  }

  /** After the loss of an index page, whatever remains in a cleaned segment is released. */
  boolean isExhaustive() {
    return second || segments.indexPagesLost();
  }

  /** Otherwise, as after a crash, many of the unmarked blocks are dead. */
  boolean marksAddUp(List<PlacedEntry> found) {
    long units = 0;
    for (PlacedEntry placed : found) {
      LogEntry entry = placed.entry();
      if (entry.isBlock() && !isKnownDead(placed)) {
        units += Place.liveUnits(entry.isPacked() ? entry.storedBytes() : PAGE_BYTES);
      }
    }
    return units == segments.liveUnits(segment);
  }

  boolean isKnownDead(PlacedEntry placed) {
    if (!placed.entry().isPacked()) {
      return segments.isKnownDead(segment, placed.page());
    }
    int units = Place.liveUnits(placed.entry().storedBytes());
    return segments.isKnownDead(segment, placed.page(), placed.offsetBytes(), units);
  }

  long place(PlacedEntry placed) {
    return placed.place(segments, segment);
  }
}
