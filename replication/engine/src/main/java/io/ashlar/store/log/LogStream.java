package io.ashlar.store.log;

import io.ashlar.block.Payload;
import io.ashlar.env.Disk;
import io.ashlar.env.Timers;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.schedule.DiskSharing;
import io.ashlar.store.schedule.FairQueue;
import io.ashlar.store.segment.SegmentReserve;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An append-only stream for foreground writes or garbage collection moves. Batches everything that
 * is queued while the previous batch is in flight, or within one loop iteration; large writes are
 * pipelined. Replicas share it fairly. Invariants: batches are applied in log order, and a
 * replica's appends, except for witnesses, in the order of their submission. Loop thread only.
 */
public final class LogStream {

  private static final int PROGRESS_ENTRIES_MAX = 16;

  /**
   * Measured with writes of 1 MiB to three copies on one disk: 3, 4, 8 and 16 are the same, with 1
   * they are 10 to 30 % slower.
   */
  private static final int IN_FLIGHT_MAX = 4;

  /** Callbacks into the engine. */
  public interface Host extends IoFailureHandler {
    /** False for a move of a block that was overwritten, and for metadata of a deleted replica. */
    boolean stillNeeded(Append append, int index);

    /** The entry is written; {@code place} locates its payload, if any. */
    void applied(Append append, int index, long place);

    /** The same for consecutive entries. */
    default void appliedRun(Append append, int from, long[] places) {
      for (int i = 0; i < places.length; i++) {
        applied(append, from + i, places[i]);
      }
    }

    /** Takes unwritten progress entries to piggyback on a batch. */
    List<LogEntry> takeProgress(int entriesMax);

    void progressApplied(LogEntry entry);

    /** The entry for the first batch of a segment, which follows all applied batches. */
    default Optional<LogEntry> segmentLink() {
      return Optional.empty();
    }

    /** A writer is waiting for a free segment. */
    void spaceIsLow();

    /** No batch is in flight. */
    void idle();
  }

  private final Timers timers;
  private final LogSequence sequence;
  private final SegmentWriter writer;
  private final SegmentReserve reserve;
  private final Host host;
  private final FairQueue<Append> queue = new FairQueue<>();
  private final ArrayDeque<Witness> witnesses = new ArrayDeque<>();
  private final ArrayDeque<LogBatch> inFlight = new ArrayDeque<>();
  private final int largeEntries;
  private final BatchGathering gathering;
  private Optional<LogWindow> window = Optional.empty();
  private int queuedEntries;
  private boolean paused;
  private boolean pumpDue;
  private boolean stopped;
  private long appliedLsn;

  /**
   * @param reserve the free segments to leave to other writers
   * @param largeEntries the queue length that starts a concurrent batch. Without pipelining, the
   *     maps reflect all earlier batches when a batch is built
   */
  public LogStream(
      Timers timers,
      LogSequence sequence,
      SegmentWriter writer,
      SegmentReserve reserve,
      int largeEntries,
      Host host) {
    this.timers = timers;
    this.sequence = sequence;
    this.writer = writer;
    this.reserve = reserve;
    this.largeEntries = largeEntries;
    this.host = host;
    this.gathering = new BatchGathering(timers, this::pump);
  }

  /** Keeps the device's queue short while several volumes use the disk. */
  public void limitWhileShared(DiskSharing sharing) {
    window = Optional.of(new LogWindow(sharing, IN_FLIGHT_MAX * LogBatch.PAYLOAD_PAGES_MAX));
  }

  public SegmentWriter writer() {
    return writer;
  }

  public boolean busy() {
    return !inFlight.isEmpty();
  }

  /** Starts no batch until {@link #resume}. */
  public void pause() {
    paused = true;
  }

  public void resume() {
    paused = false;
    gathering.end();
    pump();
  }

  /** Stops waiting for more writes, because a sync suggests that a client commits. */
  public void endGathering() {
    if (gathering.isGathering()) {
      gathering.end();
      pump();
    }
  }

  public void submit(Append append) {
    if (append.isWitness()) {
      witnesses.add(new Witness(append, sequence.lastSegment()));
      gathering.end();
    } else {
      boolean first = queue.isEmpty() && witnesses.isEmpty();
      queue.add(append.replica.content().number(), append.entries.length, append);
      queuedEntries += append.entries.length;
      int loading = append.oldPlaces == null ? append.replica.pins().waiting() : 0;
      gathering.queued(first, queuedEntries, loading);
    }
    if (!pumpDue && mayBegin()) {
      pumpDue = true;
      timers.after(
          0,
          () -> {
            pumpDue = false;
            pump();
          });
    }
  }

  /** Fails queued appends now, and in-flight ones when their I/O completes. */
  public void stop() {
    stopped = true;
    writer.stop();
    List<Append> all = new ArrayList<>();
    while (!queue.isEmpty()) {
      all.add(queue.remove());
    }
    witnesses.forEach(waiting -> all.add(waiting.append));
    witnesses.clear();
    all.forEach(append -> append.finish(true));
  }

  /** Starts as many batches as allowed. */
  public void pump() {
    boolean begun = true;
    while (begun && mayBegin()) {
      begun = begin();
    }
  }

  /** Whether queued appends wait for a free segment. */
  public boolean lacksSegment() {
    return inFlight.isEmpty() && !queue.isEmpty() && mayBegin() && writer.segment() < 0;
  }

  /** Opens the segment that the appends wait for. False if not even this reserve allows it. */
  public boolean borrowSegment(SegmentReserve smaller) {
    if (!writer.ensureSpace(1, 1, smaller)) {
      return false;
    }
    pump();
    return true;
  }

  /** Ends the queued appends without writing the rest of them. Only for moves, which may lapse. */
  public void skipQueued() {
    List<Append> skipped = new ArrayList<>();
    while (!queue.isEmpty()) {
      skipped.add(queue.remove());
    }
    queuedEntries = 0;
    skipped.forEach(append -> append.finish(false));
  }

  private boolean mayBegin() {
    if (paused || stopped || gathering.isGathering() || (queue.isEmpty() && witnesses.isEmpty())) {
      return false;
    }
    // Witness entries and closing a segment both need all earlier batches applied.
    return inFlight.isEmpty()
        || (inFlight.size() < IN_FLIGHT_MAX
            && queuedEntries >= largeEntries
            && (window.isEmpty() || window.get().isOpen())
            && !witnessReady()
            && writer.fits(1, 1));
  }

  private boolean begin() {
    LogBatch batch =
        new LogBatch(writer, window.isEmpty() ? Integer.MAX_VALUE : window.get().batchPagesMax());
    takeEmpty(batch);
    if (!queue.isEmpty() || witnessReady()) {
      if (writer.ensureSpace(1, 1, reserve)) {
        if (writer.isAtStart()) {
          host.segmentLink().ifPresent(batch.progress::add);
        }
        addWitnesses(batch);
        fill(batch);
      } else {
        host.spaceIsLow();
      }
    }
    return start(batch);
  }

  /** Empty appends at the head of the queue never wait for space. */
  private void takeEmpty(LogBatch batch) {
    while (!queue.isEmpty() && !queue.peek().hasNext()) {
      batch.ending.add(queue.remove());
    }
  }

  /** May become false again when the writer closes a segment. */
  private boolean witnessReady() {
    return !witnesses.isEmpty() && writer.isSummarized(witnesses.peek().segment);
  }

  private void addWitnesses(LogBatch batch) {
    while (witnessReady()) {
      Append witness = witnesses.peek().append;
      if (!writer.isSummarized(sequence.lastSegment())) { // later appends have filled another
        witness.entries[0] = witness.entries[0].aheadOfSync();
      }
      if (!take(batch, witness)) {
        return;
      }
      witnesses.poll();
    }
  }

  private void fill(LogBatch batch) {
    while (!queue.isEmpty()) {
      Append append = queue.peek();
      int before = append.nextIndex();
      boolean all = take(batch, append);
      queuedEntries -= append.nextIndex() - before;
      if (!all) {
        return;
      }
      queue.remove();
    }
  }

  /** Returns false if only part of the append fits. */
  private boolean take(LogBatch batch, Append append) {
    while (append.hasNext()) {
      int index = append.nextIndex();
      if (host.stillNeeded(append, index) && !batch.add(append, index)) {
        return false;
      }
      append.advance();
    }
    batch.ending.add(append);
    return true;
  }

  private boolean start(LogBatch batch) {
    if (batch.ending.isEmpty() && batch.isEmpty()) {
      return false;
    }
    inFlight.add(batch);
    if (batch.isEmpty()) {
      timers.after(0, () -> written(batch, 0));
      return true;
    }
    addProgress(batch);
    Payload buffer = batch.seal(sequence.nextLsn());
    // Only the last append can still be queued, where stop() would release it.
    Runnable release = batch.runs.getLast().append.retainPayload();
    batch.copyPayloads(buffer.view());
    write(batch, buffer, release);
    return true;
  }

  private void write(LogBatch batch, Payload buffer, Runnable release) {
    Runnable leaveWindow = window.isEmpty() ? () -> {} : window.get().started(batch.pages());
    Disk.Callback done =
        errno -> {
          leaveWindow.run();
          buffer.release();
          release.run();
          written(batch, errno);
        };
    if (stopped) {
      done.done(Disk.EIO);
    } else {
      writer.writeAt(batch.firstPage, batch.parts(buffer), done);
    }
  }

  /** Defers progress while the writes it covers could still be taken for torn. */
  private void addProgress(LogBatch batch) {
    if (!writer.isSummarized(sequence.lastSegment())) {
      return;
    }
    int room = 0;
    while (room < PROGRESS_ENTRIES_MAX && batch.fitsProgress(room + 1)) {
      room++;
    }
    batch.progress.addAll(host.takeProgress(room));
  }

  /** Applies completed batches in log order. */
  private void written(LogBatch batch, int errno) {
    batch.errno = errno;
    batch.returned = true;
    while (!inFlight.isEmpty() && inFlight.peek().returned) {
      LogBatch oldest = inFlight.peek();
      if (!stopped && oldest.errno != 0) {
        host.ioFailed("write", oldest.errno);
      }
      if (!stopped) {
        apply(oldest);
      }
      inFlight.poll();
      // Appends that are still partly queued were failed by stop().
      oldest.ending.forEach(append -> append.finish(stopped));
    }
    if (inFlight.isEmpty()) {
      host.idle();
    }
    pump();
  }

  /** The last batch that is completely written, with all before it in this stream. */
  public long appliedLsn() {
    return appliedLsn;
  }

  private void apply(LogBatch batch) {
    if (batch.isEmpty()) {
      return;
    }
    appliedLsn = batch.lsn;
    writer.applied(batch.pages());
    for (LogBatch.Run run : batch.runs) {
      host.appliedRun(run.append, run.from, batch.places(run));
    }
    batch.progress.forEach(host::progressApplied);
  }

  /**
   * A witness entry, which waits for the summaries of earlier segments. Other appends may overtake
   * it.
   *
   * @param segment sequence of the last segment opened before it
   */
  private record Witness(Append append, long segment) {}
}
