package io.ashlar.store.segment;

import static io.ashlar.model.Invariants.check;

import io.ashlar.memory.NodeSizing;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.SegmentSummary;
import io.ashlar.store.map.NodeWord;
import io.ashlar.store.map.Place;
import java.nio.ByteBuffer;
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

  /**
   * Most index pages are soon replaced, and cleaning reads each live one on its own. So index
   * segments are left to die, while they have less than a share of all dead space.
   */
  private static final double USED_MAX_INDEX = 0.01;

  private static final double INDEX_DEAD_SHARE_MAX = 0.25;

  /** Holds the index pages that cleaning one segment of compressed blocks can dirty. */
  private static final int CLEANING_SEGMENTS = 8;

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

  /** Segments of the index log. After a start, each is known once one of its pages has died. */
  private final BitSet holdsIndex = new BitSet();

  /** Includes every empty segment that a recovery from the durable checkpoint needs. */
  private final BitSet neededByRecovery = new BitSet();

  /** Segments in which an earlier process wrote only index pages that no checkpoint references. */
  private final BitSet abandoned = new BitSet();

  /** Segments with a buffered move that was discarded without proof, which a replay may apply. */
  private final BitSet movesLapsed = new BitSet();

  private DeadPages deadPages;
  private boolean lastVictimHeldIndex;
  private int heldForCheckpoint;
  private int erasing = -1;
  private int scratch = -1;
  private int indexSegments;
  private long liveTotal;
  private long checkpointUnits;
  private boolean indexPagesLost;

  /**
   * @param regionSegmentsMax see {@link io.ashlar.store.StoreOptions}
   */
  public Segments(int count, int segmentPages, int regionSegmentsMax) {
    this.regionSegments = Math.min(regionSegmentsMax, Format.segmentCountMax(segmentPages));
    this.segmentPages = segmentPages;
    deadPages = new DeadPages(count, segmentPages, 0);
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

  /** The segments that clients leave for the cleaner's index pages, besides the fixed reserve. */
  int cleaningSegments() {
    return isLarge() ? CLEANING_SEGMENTS : 0;
  }

  /** The segments that a checkpoint needs at most for these index pages and its record. */
  public int neededForCheckpoint(long indexBytes) {
    long units = (indexBytes / NodeWord.UNIT_BYTES + checkpointUnits) / 8 * 9;
    return (int) (units / payloadUnits()) + 1;
  }

  /** Keeps all other writers from the last free segments, until this is called with 0. */
  public void holdForCheckpoint(int count) {
    heldForCheckpoint = count;
  }

  /** Whether a writer that must leave this reserve may open a segment. */
  public boolean mayOpen(SegmentReserve reserve) {
    int held = reserve == SegmentReserve.CHECKPOINT ? 0 : heldForCheckpoint;
    return free.size() > Math.max(held, reserve.segments(this))
        && !isNextErasing()
        && free.peek() != scratch;
  }

  /** Keeps writers from this free segment until {@link #endScratch}, as a discard does (I34). */
  public void beginScratch(int segment) {
    scratch = segment;
  }

  public void endScratch() {
    scratch = -1;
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

  /** The start of the free list. */
  public List<Integer> nextFree(int countMax) {
    return free.stream().limit(countMax).toList();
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

  /** Notes during recovery that the durable checkpoint does not cover all of this segment. */
  public void markReplayed(int segment) {
    neededByRecovery.set(segment);
  }

  /** Notes during recovery that the segment has only index pages, which a replay can do without. */
  public void markAbandoned(int segment) {
    abandoned.set(segment);
    neededByRecovery.clear(segment);
  }

  /** Keeps {@link #releaseEarly} from the segment of this page. */
  public void markMoveLapsed(long pageNumber) {
    movesLapsed.set(segmentOf(pageNumber));
  }

  public boolean isAbandoned(int segment) {
    return abandoned.get(segment);
  }

  /**
   * A checkpoint that covers all of this closed segment has become durable.
   *
   * @param units what it counts as live there
   */
  public void markCheckpointed(int segment, int units) {
    neededByRecovery.set(segment, holdsIndex.get(segment) && units > 0);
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
    holdsIndex.clear(segment);
    abandoned.clear(segment);
    movesLapsed.clear(segment);
    neededByRecovery.set(segment);
    excluded[segment] = false;
    cleanedAt[segment] = -1;
    return segment;
  }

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
    lastVictimHeldIndex = holdsIndex.get(segment);
  }

  /** Makes a victim that was given up a candidate again. */
  public void includeInGc(int segment) {
    excluded[segment] = false;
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

  /**
   * Frees empty segments before their checkpoint, for that checkpoint alone (I19). Recovery needs
   * none of them, and the log that emptied them must be durable.
   */
  public List<Integer> releaseEarly(int countMax) {
    List<Integer> early = releasableEarly().stream().limit(countMax).toList();
    release(early);
    early.forEach(freed::clear); // the checkpoint would wait for their discard
    return early;
  }

  /** The segments that {@link #releaseEarly} can free. */
  public List<Integer> releasableEarly() {
    return empty().stream()
        .filter(segment -> !neededByRecovery.get(segment) && !movesLapsed.get(segment))
        .toList();
  }

  /** Whether a segment that this process has freed awaits its discard. */
  public boolean hasFreedToDiscard() {
    return !freed.isEmpty();
  }

  /**
   * Selects a free segment, which must not be opened until {@link #endErase}; -1 if none is left.
   */
  public int beginDiscard() {
    BitSet from = freed.isEmpty() ? inherited : freed;
    erasing = from.length() - 1;
    if (erasing >= 0) {
      from.clear(erasing);
    }
    return erasing;
  }

  /**
   * Not during a checkpoint: a segment that it has {@linkplain #releaseEarly released early} may
   * have a summary that recovery needs.
   */
  public boolean mayErase(int segment) {
    return states[segment] == State.FREE && heldForCheckpoint == 0;
  }

  /** Keeps writers from this free segment until {@link #endErase}, while zeros are written. */
  public void beginErase(int segment) {
    check(mayErase(segment), "Segment %s is erased while in use", segment);
    erasing = segment;
  }

  public void endErase() {
    erasing = -1;
  }

  /** Writers must then wait (I34). They cannot skip it, because recovery follows the free list. */
  public boolean isNextErasing() {
    return !free.isEmpty() && free.peek() == erasing;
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

  /** Accounts for an index page. */
  public void addLive(long place, int units) {
    addIndexUnits(segmentOf(place), units);
    liveTotal += units;
  }

  /** Accounts for a block that a map gains or loses. */
  public void addLiveBlock(long pageNumber, int units) {
    addUnits(segmentOf(pageNumber), units);
    liveTotal += units;
  }

  /** Limits the off-heap memory for {@link #markDead}, and forgets all marks. */
  public void trackDeadPages(long bytesMax) {
    deadPages = new DeadPages(count(), segmentPages, bytesMax);
  }

  /** Notes that no map holds the block at this {@link Place} any more. */
  public void markDead(long place, int units) {
    long page = Place.pageNumber(place);
    deadPages.add(segmentOf(page), pageOf((int) page), Place.offsetBytes(place), units);
  }

  /** Whether the block that fills this page is known to be dead. */
  public boolean isKnownDead(int segment, int page) {
    return isKnownDead(segment, page, 0, UNITS_PER_PAGE);
  }

  /** The same for a block of any size. */
  public boolean isKnownDead(int segment, int page, int offsetBytes, int units) {
    return deadPages.contains(segment, page, offsetBytes, units);
  }

  public boolean hasDeadMarks(int segment) {
    return deadPages.quarters(segment) != 0;
  }

  /** The most that {@link #saveDeadMarks} appends. */
  public int deadMarkBytesMax() {
    return deadPages.savedBytesMax();
  }

  /** Appends a byte with a bit for each quarter of a page, and a bitmap for each that is set. */
  public void saveDeadMarks(int segment, ByteBuffer into) {
    deadPages.save(segment, into);
  }

  /** Consumes saved marks, and adds them unless the segment has been freed since. */
  public void restoreDeadMarks(int segment, long sequence, ByteBuffer from) {
    boolean current =
        segment < count() && states[segment] == State.CLOSED && sequences[segment] == sequence;
    deadPages.restore(segment, current, from);
  }

  private void addIndexUnits(int segment, int units) {
    holdsIndex.set(segment);
    neededByRecovery.set(segment);
    addUnits(segment, units);
  }

  private void addUnits(int segment, int units) {
    liveUnits[segment] += units;
    if (liveUnits[segment] == 0) {
      maybeEmpty.set(segment);
    }
  }

  public void addCheckpointPiece(long place, int units) {
    addIndexUnits(segmentOf(place), units);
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

  public void pin(long place) {
    pins[segmentOf(place)]++;
  }

  public void unpin(long place) {
    pins[segmentOf(place)]--;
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
    double usedMax = greedy ? USED_MAX_GREEDY : USED_MAX;
    // Rewriting leaves also rewrites their parents, so index victims alone may never gain space.
    // But only they need no segment for moves, so with few left, all compete.
    boolean preferData =
        free.size() > SegmentReserve.GC.segments(this) + 1
            && (lastVictimHeldIndex || mayLeaveIndexToDie());
    int victim = -1;
    if (preferData) {
      victim = selectVictim(lsn, greedy, USED_MAX, USED_MAX_INDEX);
    } else if (free.size() <= SegmentReserve.GC.segments(this)) {
      // The moves of a data victim could wait for a segment that only the cleaner can free.
      victim = selectVictim(lsn, true, 0, USED_MAX_NEARLY_DEAD);
    }
    return victim >= 0 ? victim : selectVictim(lsn, greedy, usedMax, usedMax);
  }

  private boolean isCandidate(int segment) {
    return states[segment] == State.CLOSED && !excluded[segment] && liveUnits[segment] > 0;
  }

  private boolean mayLeaveIndexToDie() {
    long dead = 0;
    long deadIndex = 0;
    int payload = payloadUnits();
    for (int i = 0; i < states.length; i++) {
      if (isCandidate(i)) {
        int units = Math.max(0, payload - liveUnits[i]);
        dead += units;
        deadIndex += holdsIndex.get(i) ? units : 0;
      }
    }
    return deadIndex < INDEX_DEAD_SHARE_MAX * dead;
  }

  /** The emptiest segment that costs almost nothing to clean, or -1. */
  public int selectNearlyDead() {
    return selectVictim(0, true, USED_MAX_NEARLY_DEAD, USED_MAX_NEARLY_DEAD);
  }

  /** The emptiest segment that is more than half dead, or -1. */
  public int selectHalfDead() {
    return selectVictim(0, true, 0.5, 0.5);
  }

  private int selectVictim(long lsn, boolean greedy, double usedMax, double indexUsedMax) {
    int best = -1;
    double bestScore = 0;
    for (int i = 0; i < states.length; i++) {
      double used = (double) liveUnits[i] / payloadUnits();
      double age = greedy ? 1 : 1 + lsn - closedAt[i];
      double score = isCandidate(i) ? (1 - used) * age / (1 + used) : 0;
      if (score > bestScore && used < (holdsIndex.get(i) ? indexUsedMax : usedMax)) {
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
