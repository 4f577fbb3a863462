package io.ashlar.store.checkpoint;

import static io.ashlar.model.Invariants.check;
import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.store.checkpoint.CheckpointRecord.SegmentTable;
import io.ashlar.store.format.CheckpointPiece;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.Superblock;
import io.ashlar.store.log.GroupCommit;
import io.ashlar.store.log.IndexLog;
import io.ashlar.store.log.IoFailureHandler;
import io.ashlar.store.map.FrozenMaps;
import io.ashlar.store.map.NodeWord;
import io.ashlar.store.segment.Segments;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Writes consistent checkpoints, which bound log replay and free empty segments.
 *
 * <pre>
 * IDLE       -> QUIESCING   on request
 * QUIESCING  -> RELEASING   no batch is in flight, and too few segments are free
 * either     -> INDEX       the state is frozen
 * INDEX      -> RECORD      the dirty index pages are in the log
 * RECORD     -> COMMITTING  the record is in the log
 * COMMITTING -> IDLE        sync, older superblock, sync, other superblock, sync
 * </pre>
 *
 * <p>Invariant: a segment is freed only when neither superblock depends on it. Writes continue once
 * the state is frozen. Loop thread only.
 */
public final class Checkpointer {
  /** Callbacks into the engine. */
  public interface Host extends IoFailureHandler {
    /** Starts no batch in any stream until {@link #resume}. */
    void pause();

    boolean quiet();

    void resume();

    /** Whether dead subtrees or buffered updates will still lower live counts. */
    boolean reclaiming();

    /** Builds the record from the current state. */
    CheckpointRecord buildRecord(SegmentTable segments, FrozenMaps maps);

    FrozenMaps freeze(FrozenMaps.LiveTable live);

    /** An upper bound on the index bytes that {@link #freeze} would capture. */
    default long dirtyBytes() {
      return 0;
    }

    void thawed();

    /** The checkpoint is durable. */
    void segmentsFreed();
  }

  private enum State {
    IDLE,
    QUIESCING,
    RELEASING,
    INDEX,
    RECORD,
    COMMITTING
  }

  private final Disk disk;
  private final PayloadPool pool;
  private final Segments segments;
  private final IndexLog indexLog;
  private final GroupCommit groupCommit;
  private final Host host;
  private Superblock superblock;
  private boolean aIsOlder;
  private State state = State.IDLE;
  private boolean again;
  private boolean stopped;
  private FrozenMaps frozen;
  private int[] live;
  private SegmentTable table;
  private List<Integer> empty = List.of();
  private CheckpointRecord record;
  private long lastLsn;

  /** The segment count for the next checkpoint; above the current one while the disk grows. */
  private int segmentCount;

  private Runnable onGrown = () -> {};

  /**
   * @param superblock the current one on disk
   * @param aIsOlder whether A is the older copy. That one is overwritten first: if the newer one
   *     were torn, the next process would reuse this process's generation
   */
  public Checkpointer(
      Disk disk,
      PayloadPool pool,
      Segments segments,
      IndexLog indexLog,
      GroupCommit groupCommit,
      Superblock superblock,
      boolean aIsOlder,
      Host host) {
    this.disk = disk;
    this.pool = pool;
    this.segments = segments;
    this.indexLog = indexLog;
    this.groupCommit = groupCommit;
    this.superblock = superblock;
    this.aIsOlder = aIsOlder;
    this.lastLsn = superblock.checkpoint().lsn();
    this.host = host;
    this.segmentCount = segments.count();
  }

  public void stop() {
    stopped = true;
  }

  public boolean isStopped() {
    return stopped;
  }

  public boolean idle() {
    return state == State.IDLE;
  }

  /** Starts a checkpoint, or queues one after the running one. */
  public void start() {
    if (stopped) {
      return;
    }
    if (state != State.IDLE) {
      again = true;
      return;
    }
    state = State.QUIESCING;
    host.pause();
    quiet();
  }

  /** Commits a larger segment count with the next checkpoint. One call at a time. */
  void growTo(int count, Runnable done) {
    segmentCount = count;
    onGrown = done;
    start();
  }

  /** Called when a stream becomes idle. */
  public void quiet() {
    if (state != State.QUIESCING || stopped || !host.quiet()) {
      return;
    }
    int needed = segments.neededForCheckpoint(host.dirtyBytes());
    segments.holdForCheckpoint(needed);
    int missing = needed - segments.freeCount();
    if (missing > 0 && !segments.releasableEarly().isEmpty()) {
      // Recovery from the last checkpoint would miss writes to these segments, so no other stream
      // may use
      // them. The hold ensures that, because no more than the needed number become free.
      state = State.RELEASING;
      sync(() -> releaseEarly(missing));
    } else {
      freeze();
    }
  }

  /**
   * In a segment that recovery does not find, an interrupted attempt may have left a summary with
   * the sequence that this one will use. An abandoned segment is found, and its summary must stay:
   * it keeps recovery from scanning a mixture of old and new batches.
   */
  private void releaseEarly(int count) {
    List<Integer> released = segments.releaseEarly(count);
    eraseSummaries(released.stream().filter(it -> !segments.isAbandoned(it)).iterator());
  }

  private void eraseSummaries(Iterator<Integer> released) {
    if (!released.hasNext()) {
      freeze();
      return;
    }
    long offset = segments.offsetBytes(released.next(), segments.segmentPages() - 1);
    writePage(offset, _ -> {}, () -> eraseSummaries(released));
  }

  private void freeze() {
    check(host.quiet(), "a checkpoint freezes the state while a batch is in flight");
    state = State.INDEX;
    if (!host.reclaiming()) {
      segments.releaseLeakedSpace(lastLsn);
    }
    live = Arrays.copyOf(segments.liveTable(), segmentCount);
    superblock.checkpoint().pieces().forEach(piece -> count(live, piece, -1));
    empty = segments.empty();
    table = captureSegments();
    frozen =
        host.freeze((word, sign) ->
            live[segments.segmentOf(NodeWord.pageNumber(word))] +=
                sign * NodeWord.lengthBytes(word) / NodeWord.UNIT_BYTES);
    record = host.buildRecord(table, frozen);
    host.resume();
    indexLog.write(frozen);
  }

  /** Shares the live-unit array, which is updated as index pages are written. */
  private SegmentTable captureSegments() {

    byte[] states = new byte[segmentCount];
    long[] sequences = new long[segmentCount];
    long[] closedAt = new long[segmentCount];
    for (int i = 0; i < segments.count(); i++) {
      states[i] =
          switch (segments.state(i)) {
            case FREE -> CheckpointRecord.FREE;
            case CLOSED -> CheckpointRecord.CLOSED;
            case OPEN, CLOSING -> CheckpointRecord.OPEN;
          };
      sequences[i] = segments.sequence(i);
      closedAt[i] = segments.closedAt(i);
    }
    empty.forEach(segment -> states[segment] = CheckpointRecord.FREE);
    List<Integer> free = new ArrayList<>(segments.free());
    free.addAll(empty);
    IntStream.range(segments.count(), segmentCount).forEach(free::add);
    return new SegmentTable(states, sequences, live, closedAt, free);
  }

  private void count(int[] table, CheckpointPiece piece, int sign) {
    table[segments.segmentOf(piece.pageNumber())] += sign * unitsOf(piece);
  }

  private static int unitsOf(CheckpointPiece piece) {
    return piece.pages() * Segments.UNITS_PER_PAGE;
  }

  /** All index pages of the checkpoint are written. */
  public void indexWritten() {
    state = State.RECORD;
    RecordEncoder encoder = new RecordEncoder(record);
    indexLog.write(
        encoder.length(), record.buffer().runBytes(), encoder::next, this::recordWritten);
  }

  private void recordWritten(List<CheckpointPiece> pieces) {
    requireConsistent(pieces);
    state = State.COMMITTING;
    pieces.forEach(piece -> segments.addCheckpointPiece(piece.pageNumber(), unitsOf(piece)));
    Superblock next =
        superblock
            .withSegmentCount(table.states().length)
            .withCheckpoint(
                new Superblock.Checkpoint(
                    record.lsn(),
                    List.copyOf(pieces),
                    record.buffer().isStored(),
                    record.buffer().runBytes()));
    sync(() -> write(next, aIsOlder, () -> write(next, !aIsOlder, () -> durable(next))));
  }

  /** Stops the daemon while the previous checkpoint is still the one that recovery uses. */
  private void requireConsistent(List<CheckpointPiece> pieces) {
    check(state == State.RECORD, "a checkpoint commits in state %s", state);
    check(record.lsn() >= lastLsn, "checkpoint %s is older than %s", record.lsn(), lastLsn);
    check(table.states().length >= superblock.segmentCount(), "a checkpoint would shrink the disk");
    for (CheckpointPiece piece : pieces) {
      int segment = segments.segmentOf(piece.pageNumber());
      check(!empty.contains(segment), "the checkpoint lies in segment %s, which it frees", segment);
    }
    for (int segment : empty) {
      // The children of a lost index page stay counted until their segment is cleaned.
      check(
          live[segment] == 0 || segments.indexPagesLost(),
          "the checkpoint frees segment %s, which it needs",
          segment);
      check(
          segments.state(segment) == Segments.State.CLOSED,
          "the checkpoint frees segment %s, which is in use",
          segment);
    }
  }

  private void sync(Runnable then) {
    groupCommit.request(failed -> {
      if (!failed && !stopped) {
        then.run();
      }
    });
  }

  private void write(Superblock next, boolean toA, Runnable then) {
    writePage(toA ? Format.SUPERBLOCK_A_OFFSET : Format.SUPERBLOCK_B_OFFSET, next::encode, then);
  }

  /** Writes and syncs a page that is zero except for what {@code content} fills in. */
  private void writePage(long offset, Consumer<ByteBuffer> content, Runnable then) {
    Payload page = pool.lease(PAGE_BYTES);
    page.view().put(0, new byte[PAGE_BYTES]);
    content.accept(page.view());
    disk.write(
        offset,
        page.view(),
        errno -> {
          page.release();
          if (errno != 0) {
            host.ioFailed("write", errno);
          } else if (!stopped) {
            sync(then);
          }
        });
  }

  private void durable(Superblock next) {
    superblock
        .checkpoint()
        .pieces()
        .forEach(piece -> segments.addCheckpointPiece(piece.pageNumber(), -unitsOf(piece)));
    superblock = next;
    segments.checkpointPages(next.checkpoint().pages());
    aIsOlder = !aIsOlder;
    lastLsn = record.lsn();
    segments.release(empty);
    segments.holdForCheckpoint(0);
    for (int i = 0; i < segments.count(); i++) {
      if (table.states()[i] == CheckpointRecord.CLOSED) {
        segments.markCheckpointed(i, live[i]);
      }
    }
    boolean grown = next.segmentCount() > segments.count();
    if (grown) {
      segments.growTo(next.segmentCount());
    }
    empty = List.of();
    frozen = null;
    record = null;
    table = null;
    live = null;
    state = State.IDLE;
    host.thawed();
    host.segmentsFreed();
    if (again) {
      again = false;
      start();
    }
    if (grown) {
      onGrown.run();
    }
  }
}
