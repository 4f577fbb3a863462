package io.ashlar.store;

import static io.ashlar.model.Invariants.check;

import io.ashlar.store.map.NodeWord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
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
final class Segments {
  enum State {
    FREE,
    OPEN,
    CLOSING,
    CLOSED
  }

  static final int UNITS_A_PAGE = Format.PAGE_BYTES / NodeWord.UNIT_BYTES;

  /** Cleaning fuller segments causes too much write amplification. */
  private static final double USED_MAX = 0.85;

  private static final double USED_MAX_AT_ONCE = 0.95;

  private final int segmentPages;
  private State[] states;
  private long[] sequences;
  private int[] liveUnits;
  private long[] closedAt;
  private int[] pins;
  private boolean[] left;

  /** The LSN at which each segment's cleaning finished, or -1. */
  private long[] emptiedAt;

  private final ArrayDeque<Integer> free = new ArrayDeque<>();
  private long liveTotal;
  private long checkpointUnits;
  private boolean nodesLost;

  Segments(int count, int segmentPages) {
    this.segmentPages = segmentPages;
    states = new State[count];
    Arrays.fill(states, State.FREE);
    sequences = new long[count];
    liveUnits = new int[count];
    closedAt = new long[count];
    pins = new int[count];
    left = new boolean[count];
    emptiedAt = new long[count];
    Arrays.fill(emptiedAt, -1);
  }

  /** Appends free segments, after a checkpoint that lists them has become durable. */
  void growTo(int count) {
    int before = count();
    states = Arrays.copyOf(states, count);
    sequences = Arrays.copyOf(sequences, count);
    liveUnits = Arrays.copyOf(liveUnits, count);
    closedAt = Arrays.copyOf(closedAt, count);
    pins = Arrays.copyOf(pins, count);
    left = Arrays.copyOf(left, count);
    emptiedAt = Arrays.copyOf(emptiedAt, count);
    for (int segment = before; segment < count; segment++) {
      states[segment] = State.FREE;
      emptiedAt[segment] = -1;
      free.add(segment);
    }
  }

  int count() {
    return states.length;
  }

  int segmentPages() {
    return segmentPages;
  }

  int freeCount() {
    return free.size();
  }

  /** The free list, in allocation order. */
  List<Integer> free() {
    return List.copyOf(free);
  }

  /** Live units on the disk, excluding checkpoint records. */
  long liveTotal() {
    return liveTotal;
  }

  State state(int segment) {
    return states[segment];
  }

  long sequence(int segment) {
    return sequences[segment];
  }

  int liveUnits(int segment) {
    return liveUnits[segment];
  }

  /** A copy of all live counts. */
  int[] liveTable() {
    return liveUnits.clone();
  }

  /** The LSN at which the segment was closed. */
  long closedAt(int segment) {
    return closedAt[segment];
  }

  /** Disk page of a page in a segment. */
  int place(int segment, int page) {
    return Format.DATA_PAGE + segment * segmentPages + page;
  }

  int segmentOf(int place) {
    return Integer.divideUnsigned(place - Format.DATA_PAGE, segmentPages);
  }

  int pageOf(int place) {
    return Integer.remainderUnsigned(place - Format.DATA_PAGE, segmentPages);
  }

  long offsetBytes(int segment, int page) {
    return Integer.toUnsignedLong(place(segment, page)) << Format.PAGE_SHIFT;
  }

  /** Registers a used segment during recovery. */
  void found(int segment, long sequence, int units, long closedAtLsn) {
    states[segment] = State.CLOSED;
    sequences[segment] = sequence;
    closedAt[segment] = closedAtLsn;
    liveUnits[segment] += units;
    liveTotal += units;
  }

  /** Counts a checkpoint's index pages in a segment that was opened while it was written. */
  void nodesIn(int segment, int units) {
    liveUnits[segment] += units;
    liveTotal += units;
  }

  /** Sets the free list at the end of recovery. */
  void restoreFree(List<Integer> segments) {
    for (int segment : segments) {
      check(
          states[segment] == State.FREE,
          "Segment %s is on the free list, but is %s",
          segment,
          states[segment]);
      free.add(segment);
    }
  }

  int open(long sequence) {
    check(!free.isEmpty(), "No free segment: the reserve is exhausted");
    int segment = free.poll();
    states[segment] = State.OPEN;
    sequences[segment] = sequence;
    left[segment] = false;
    emptiedAt[segment] = -1;
    return segment;
  }

  void closing(int segment) {
    move(segment, State.OPEN, State.CLOSING);
  }

  void close(int segment, long lsn) {
    move(segment, State.CLOSING, State.CLOSED);
    closedAt[segment] = lsn;
  }

  /** Excludes the segment from victim selection until it is reused. */
  void leave(int segment) {
    left[segment] = true;
  }

  /** All live content has moved, or will with the next checkpoint. */
  void emptied(int segment, long lsn) {
    emptiedAt[segment] = lsn;
  }

  /** Records the loss of an index page, whose children still count as live. */
  void nodeWasLost() {
    nodesLost = true;
  }

  /** Whether this disk has ever lost an index page. */
  boolean nodesLost() {
    return nodesLost;
  }

  /**
   * Releases space leaked by lost index pages: whatever still counts in segments that were cleaned
   * before the last checkpoint. If no page was ever lost, such a remainder is data that cleaning
   * missed, and stays. Call only when no dead subtree awaits reclamation.
   *
   * @param checkpointLsn of the last durable checkpoint
   */
  void forgetLost(long checkpointLsn) {
    for (int i = 0; nodesLost && i < states.length; i++) {
      if (states[i] == State.CLOSED && emptiedAt[i] >= 0 && emptiedAt[i] < checkpointLsn) {
        liveTotal -= liveUnits[i];
        liveUnits[i] = 0;
      }
    }
  }

  /** Frees the segments that were empty in the checkpoint that just became durable. */
  void release(Iterable<Integer> segments) {
    for (int segment : segments) {
      check(liveUnits[segment] == 0, "segment %s freed with live units", segment);
      move(segment, State.CLOSED, State.FREE);
      sequences[segment] = 0;
      free.add(segment);
    }
  }

  /** Closed segments without live data or readers. */
  List<Integer> empty() {
    List<Integer> found = new ArrayList<>();
    for (int i = 0; i < states.length; i++) {
      if (states[i] == State.CLOSED && liveUnits[i] == 0 && pins[i] == 0) {
        found.add(i);
      }
    }
    return found;
  }

  void live(int place, int units) {
    liveUnits[segmentOf(place)] += units;
    liveTotal += units;
  }

  /** Counts a checkpoint piece in its segment, but not in {@link #liveTotal}. */
  void piece(int place, int units) {
    liveUnits[segmentOf(place)] += units;
  }

  /** Records the size of the durable checkpoint record, which predicts that of the next one. */
  void checkpointPages(long pages) {
    checkpointUnits = pages * UNITS_A_PAGE;
  }

  long checkpointUnits() {
    return checkpointUnits;
  }

  /** Segments that a checkpoint record fills completely; 0 unless there are very many snapshots. */
  int checkpointSegments() {
    return (int) (checkpointUnits / payloadUnits());
  }

  void pin(int place) {
    pins[segmentOf(place)]++;
  }

  void unpin(int place) {
    pins[segmentOf(place)]--;
  }

  boolean pinned(int segment) {
    return pins[segment] > 0;
  }

  /** The payload capacity of a segment that is filled with large batches. */
  int payloadUnits() {
    int summary = SegmentSummary.pagesFor(segmentPages + segmentPages / 64 + 2);
    return (segmentPages - summary - Format.pagesFor(segmentPages)) * UNITS_A_PAGE;
  }

  /**
   * Selects a victim by the cost-benefit policy of Rosenblum and Ousterhout (The Design and
   * Implementation of a Log-Structured File System), which prefers old, mostly dead segments; or
   * greedily.
   *
   * @return -1 if no segment is worth cleaning
   */
  int victim(long lsn, boolean atOnce) {
    int best = -1;
    double bestScore = 0;
    double usedMax = atOnce ? USED_MAX_AT_ONCE : USED_MAX;
    for (int i = 0; i < states.length; i++) {
      boolean candidate = states[i] == State.CLOSED && !left[i] && liveUnits[i] > 0;
      double used = (double) liveUnits[i] / payloadUnits();
      double age = atOnce ? 1 : 1 + lsn - closedAt[i];
      double score = candidate ? (1 - used) * age / (1 + used) : 0;
      if (score > bestScore && used < usedMax) {
        best = i;
        bestScore = score;
      }
    }
    return best;
  }

  private void move(int segment, State from, State to) {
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
