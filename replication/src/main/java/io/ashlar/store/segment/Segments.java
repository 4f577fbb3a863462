package io.ashlar.store.segment;

import static io.ashlar.model.Invariants.check;

import io.ashlar.internal.memory.NodeSizing;
import io.ashlar.model.internal.Internal;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.SegmentSummary;
import io.ashlar.store.map.NodeWord;
import io.ashlar.store.map.Place;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The segment usage table and free list.
 *
 * <pre>
 * FREE     not referenced by the last durable checkpoint
 * OPEN     a log stream appends to it
 * CLOSING  full; its summary is being written
 * CLOSED   full, or left by an earlier process
 * </pre>
 *
 * <p>Live blocks, index pages and checkpoint records are counted in units of 16 bytes. Invariant: a
 * segment that is empty when a checkpoint begins is freed only once that checkpoint is durable,
 * since recovery from the previous one may need it. Owned by the opening thread, then by the loop.
 */
public final class Segments {
  public enum State {
    FREE,
    OPEN,
    CLOSING,
    CLOSED
  }

  public static final int UNITS_PER_PAGE = Format.PAGE_BYTES / NodeWord.UNIT_BYTES;

  /** Cleaning fuller segments causes too much write amplification. */
  private static final double USED_MAX = 0.85;

  private static final double USED_MAX_GREEDY = 0.95;
  private static final double USED_MAX_NEARLY_DEAD = 0.1;

  /** From this count on, the segments that capacity excludes can hold a larger reserve. */
  private static final int LARGE_COUNT = 1024;

  private final int segmentPages;
  private final int regionSegments;
  private State[] states;
  private long[] sequences;
  private int[] liveUnits;
  private long[] closedAt;
  private int[] pins;
  private boolean[] excluded;

  /** The LSN at which each segment's cleaning finished, or -1. */
  private long[] cleanedAt;

  private final ArrayDeque<Integer> free = new ArrayDeque<>();

  /** Includes every closed segment without live data, so that finding them needs no scan. */
  private final BitSet maybeEmpty = new BitSet();

  /** Free segments that this process has freed and not discarded. */
  private final BitSet freed = new BitSet();

  /** Segments that were free at the start. Whether they were discarded is not stored. */
  private final BitSet inherited = new BitSet();

  private DeadPages deadPages;
  private int discarding = -1;
  private int indexSegments;
  private long liveTotal;
  private long checkpointUnits;
  private boolean indexPagesLost;

  public Segments(int count, int segmentPages) {
    this(count, segmentPages, Integer.MAX_VALUE);
  }

  /**
   * @param regionSegmentsMax see {@link io.ashlar.store.StoreOptions}
   */
  public Segments(int count, int segmentPages, int regionSegmentsMax) {
    this.regionSegments = Math.min(regionSegmentsMax, Format.segmentCountMax(segmentPages));
    this.segmentPages = segmentPages;
    deadPages = new DeadPages(segmentPages, 0);
    states = new State[count];
    Arrays.fill(states, State.FREE);
    sequences = new long[count];
    liveUnits = new int[count];
    closedAt = new long[count];
    pins = new int[count];
    excluded = new boolean[count];
    cleanedAt = new long[count];
    Arrays.fill(cleanedAt, -1);
  }

  /** Appends free segments, after a checkpoint that lists them has become durable. */
  public void growTo(int count) {
    int before = count();
    states = Arrays.copyOf(states, count);
    sequences = Arrays.copyOf(sequences, count);
    liveUnits = Arrays.copyOf(liveUnits, count);
    closedAt = Arrays.copyOf(closedAt, count);
    pins = Arrays.copyOf(pins, count);
    excluded = Arrays.copyOf(excluded, count);
    cleanedAt = Arrays.copyOf(cleanedAt, count);
    for (int segment = before; segment < count; segment++) {
      states[segment] = State.FREE;
      cleanedAt[segment] = -1;
      free.add(segment);
    }
  }

  public int count() {
    return states.length;
  }

  public boolean isLarge() {
    return count() >= LARGE_COUNT;
  }

  public long heapBytes() {
    return (long) count() * NodeSizing.SEGMENT_BYTES + deadPages.heapBytes();
  }

  /** The segments that are reserved for index pages, besides the fixed reserve. */
  public int indexSegments() {
    return indexSegments;
  }

  /** Only raises the reserve, because only a checkpoint wakes the writers that it blocks. */
  public void reserveForIndex(long bytes) {
    long wanted = bytes / NodeWord.UNIT_BYTES / payloadUnits();
    indexSegments = Math.clamp(wanted, indexSegments, count() / 128);
  }

  public void releaseIndexReserve() {
    indexSegments = 0;
  }

  /** The size of the durable checkpoint record. */
  public long checkpointBytes() {
    return checkpointUnits * NodeWord.UNIT_BYTES;
  }

  public int segmentPages() {
    return segmentPages;
  }

  public int freeCount() {
    return free.size();
  }

  /** The free list, in allocation order. */
  public List<Integer> free() {
    return List.copyOf(free);
  }

  /** Live units on the disk, excluding checkpoint records. */
  public long liveTotal() {
    return liveTotal;
  }

  public State state(int segment) {
    return states[segment];
  }

  public long sequence(int segment) {
    return sequences[segment];
  }

  public int liveUnits(int segment) {
    return liveUnits[segment];
  }

  /** A copy of all live counts. */
  public int[] liveTable() {
    return liveUnits.clone();
  }

  /** The LSN at which the segment was closed; until then, that of its last batch. */
  public long closedAt(int segment) {
    return closedAt[segment];
  }

  /** The number on the disk of a page in a segment. */
  public long pageNumber(int segment, int page) {
    return Place.pageNumber(segment / regionSegments, diskPage(segment, page));
  }

  /** The same within the segment's region. */
  public int diskPage(int segment, int page) {
    return Format.DATA_PAGE + segment % regionSegments * segmentPages + page;
  }

  public int segmentOf(long pageNumber) {
    return Place.regionOf(pageNumber) * regionSegments + segmentOf((int) pageNumber);
  }

  /** In the first region, as are all methods that take a page as an {@code int}. */
  public int segmentOf(int place) {
    return Integer.divideUnsigned(place - Format.DATA_PAGE, segmentPages);
  }

  public int pageOf(int place) {
    return Integer.remainderUnsigned(place - Format.DATA_PAGE, segmentPages);
  }

  public long offsetBytes(int segment, int page) {
    return pageNumber(segment, page) << Format.PAGE_SHIFT;
  }

  /** Registers a used segment during recovery. */
  public void restoreUsed(int segment, long sequence, int units, long closedAtLsn) {
    states[segment] = State.CLOSED;
    sequences[segment] = sequence;
    closedAt[segment] = closedAtLsn;
    maybeEmpty.set(segment);
    liveUnits[segment] += units;
    liveTotal += units;
  }

  /** Counts a checkpoint's index pages in a segment that was opened while it was written. */
  public void restoreIndexUnits(int segment, int units) {
    liveUnits[segment] += units;
    liveTotal += units;
  }

  /** Sets the free list at the end of recovery. */
  public void restoreFree(List<Integer> segments) {
    for (int segment : segments) {
      check(
          states[segment] == State.FREE,
          "Segment %s is on the free list, but is %s",
          segment,
          states[segment]);
      free.add(segment);
      inherited.set(segment);
    }
  }

  public int open(long sequence) {
    check(!free.isEmpty(), "No free segment: the reserve is exhausted");
    int segment = free.poll();
    freed.clear(segment);
    inherited.clear(segment);
    states[segment] = State.OPEN;
    sequences[segment] = sequence;
    excluded[segment] = false;
    cleanedAt[segment] = -1;
    return segment;
  }

  @Internal
  public void appended(int segment, long lsn) {
    closedAt[segment] = lsn;
  }

  public void closing(int segment) {
    transition(segment, State.OPEN, State.CLOSING);
  }

  public void close(int segment, long lsn) {
    transition(segment, State.CLOSING, State.CLOSED);
    closedAt[segment] = lsn;
    maybeEmpty.set(segment);
  }

  /** Excludes the segment from victim selection until it is reused. */
  public void excludeFromGc(int segment) {
    excluded[segment] = true;
  }

  /** All live content has moved, or will with the next checkpoint. */
  public void markCleaned(int segment, long lsn) {
    cleanedAt[segment] = lsn;
  }

  /** Records the loss of an index page, whose children still count as live. */
  public void markIndexPageLost() {
    indexPagesLost = true;
  }

  /** Whether this disk has ever lost an index page. */
  public boolean indexPagesLost() {
    return indexPagesLost;
  }

  /**
   * Releases space leaked by lost index pages: whatever still counts in segments that were cleaned
   * before the last checkpoint. If no page was ever lost, such a remainder is data that cleaning
   * missed, and stays. Call only when no dead subtree awaits reclamation.
   *
   * @param checkpointLsn of the last durable checkpoint
   */
  public void releaseLeakedSpace(long checkpointLsn) {
    for (int i = 0; indexPagesLost && i < states.length; i++) {
      if (states[i] == State.CLOSED && cleanedAt[i] >= 0 && cleanedAt[i] < checkpointLsn) {
        liveTotal -= liveUnits[i];
        liveUnits[i] = 0;
        maybeEmpty.set(i);
      }
    }
  }

  /** Frees the segments that were empty in the checkpoint that just became durable. */
  public void release(Iterable<Integer> segments) {
    for (int segment : segments) {
      check(liveUnits[segment] == 0, "segment %s freed with live units", segment);
      transition(segment, State.CLOSED, State.FREE);
      sequences[segment] = 0;
      deadPages.forget(segment);
      free.add(segment);
      freed.set(segment);
    }
  }

  /** Whether a segment that this process has freed awaits its discard. */
  public boolean hasFreedToDiscard() {
    return !freed.isEmpty();
  }

  /**
   * Selects a free segment, which must not be opened until {@link #endDiscard}; -1 if none is left.
   */
  public int beginDiscard() {
    BitSet from = freed.isEmpty() ? inherited : freed;
    discarding = from.length() - 1;
    if (discarding >= 0) {
      from.clear(discarding);
    }
    return discarding;
  }

  public void endDiscard() {
    discarding = -1;
  }

  /** Writers must then wait (I34). They cannot skip it, because recovery follows the free list. */
  public boolean isNextDiscarding() {
    return !free.isEmpty() && free.peek() == discarding;
  }

  /** Closed segments without live data or readers. */
  public List<Integer> empty() {
    List<Integer> found = new ArrayList<>();
    for (int i = maybeEmpty.nextSetBit(0); i >= 0; i = maybeEmpty.nextSetBit(i + 1)) {
      if (states[i] != State.CLOSED || liveUnits[i] != 0) {
        maybeEmpty.clear(i);
      } else if (pins[i] == 0) {
        found.add(i);
      }
    }
    return found;
  }

  public void addLive(int place, int units) {
    addLive(Place.pageNumber(0, place), units);
  }

  public void addLive(long place, int units) {
    addUnits(segmentOf(place), units);
    liveTotal += units;
  }

  /** Like {@link #addLive}, for a block that a map gains or loses. */
  @Internal
  public void addLiveBlock(long pageNumber, int units) {
    int segment = segmentOf(pageNumber);
    addUnits(segment, units);
    liveTotal += units;
    if (Math.abs(units) == UNITS_PER_PAGE && states[segment] != State.OPEN) {
      deadPages.flip(segment, pageOf((int) pageNumber));
    }
  }

  /** Call after the replay, which also adds blocks to full segments. */
  @Internal
  public void trackDeadPages(long bytesMax) {
    deadPages = new DeadPages(segmentPages, bytesMax);
  }

  /**
   * Whether the block that fills this page is known to be dead. After the loss of an index page,
   * cleaning must not skip anything, because it then releases what is left.
   */
  @Internal
  public boolean isKnownDead(int segment, int page) {
    return !indexPagesLost && deadPages.contains(segment, page);
  }

  private void addUnits(int segment, int units) {
    liveUnits[segment] += units;
    if (liveUnits[segment] == 0) {
      maybeEmpty.set(segment);
    }
  }

  /** Counts a checkpoint piece in its segment, but not in {@link #liveTotal}. */
  public void addCheckpointPiece(int place, int units) {
    addCheckpointPiece(Place.pageNumber(0, place), units);
  }

  public void addCheckpointPiece(long place, int units) {
    addUnits(segmentOf(place), units);
  }

  /** Records the size of the durable checkpoint record, which predicts that of the next one. */
  public void checkpointPages(long pages) {
    checkpointUnits = pages * UNITS_PER_PAGE;
  }

  long checkpointUnits() {
    return checkpointUnits;
  }

  /** Segments that a checkpoint record fills completely; 0 unless there are very many snapshots. */
  public int checkpointSegments() {
    return (int) (checkpointUnits / payloadUnits());
  }

  public void pin(int place) {
    pin(Place.pageNumber(0, place));
  }

  public void pin(long place) {
    pins[segmentOf(place)]++;
  }

  public void unpin(int place) {
    unpin(Place.pageNumber(0, place));
  }

  public void unpin(long place) {
    pins[segmentOf(place)]--;
  }

  boolean pinned(int segment) {
    return pins[segment] > 0;
  }

  /** The payload capacity of a segment that is filled with large batches. */
  int payloadUnits() {
    int summary = SegmentSummary.pagesFor(segmentPages + segmentPages / 64 + 2);
    return (segmentPages - summary - Format.pagesFor(segmentPages)) * UNITS_PER_PAGE;
  }

  /**
   * Selects a victim by the cost-benefit policy of Rosenblum and Ousterhout (The Design and
   * Implementation of a Log-Structured File System), which prefers old, mostly dead segments; or
   * greedily.
   *
   * @return -1 if no segment is worth cleaning
   */
  public int selectVictim(long lsn, boolean greedy) {
    return selectVictim(lsn, greedy, greedy ? USED_MAX_GREEDY : USED_MAX);
  }

  /** The emptiest segment that costs almost nothing to clean, or -1. */
  public int selectNearlyDead() {
    return selectVictim(0, true, USED_MAX_NEARLY_DEAD);
  }

  private int selectVictim(long lsn, boolean greedy, double usedMax) {
    int best = -1;
    double bestScore = 0;
    for (int i = 0; i < states.length; i++) {
      boolean candidate = states[i] == State.CLOSED && !excluded[i] && liveUnits[i] > 0;
      double used = (double) liveUnits[i] / payloadUnits();
      double age = greedy ? 1 : 1 + lsn - closedAt[i];
      double score = candidate ? (1 - used) * age / (1 + used) : 0;
      if (score > bestScore && used < usedMax) {
        best = i;
        bestScore = score;
      }
    }
    return best;
  }

  private void transition(int segment, State from, State to) {
    check(
        states[segment] == from,
        "segment %s is %s and cannot go from %s to %s",
        segment,
        states[segment],
        from,
        to);
    states[segment] = to;
  }
}
