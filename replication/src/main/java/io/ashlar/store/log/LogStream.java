package io.ashlar.store.log;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.block.Payload;
import io.ashlar.env.Disk;
import io.ashlar.env.Offload;
import io.ashlar.env.Timers;
import io.ashlar.model.internal.Internal;
import io.ashlar.store.format.BatchLayout;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.internal.WriteCause;
import io.ashlar.store.map.Place;
import io.ashlar.store.segment.SegmentReserve;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * An append-only stream for foreground writes or garbage collection moves. Batches everything that
 * is queued while the previous batch is in flight, or within one loop iteration; large writes are
 * pipelined. Invariant: batches are applied in log order. Loop thread only.
 */
public final class LogStream {
  private static final int BATCH_PAYLOAD_PAGES_MAX = 256;
  private static final int BATCH_ENTRIES_MAX = 1024;
  private static final int PROGRESS_ENTRIES_MAX = 16;

  /** A smaller batch is copied faster than it is handed to another thread. */
  private static final int OFFLOADED_BYTES_MIN = 64 << 10;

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

    /** Takes unwritten progress entries to piggyback on a batch. */
    List<LogEntry> takeProgress(int entriesMax);

    void progressApplied(LogEntry entry);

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
  private final ArrayDeque<Append> queue = new ArrayDeque<>();
  private final ArrayDeque<Witness> witnesses = new ArrayDeque<>();
  private final ArrayDeque<Batch> inFlight = new ArrayDeque<>();
  private final int largeEntries;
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
    pump();
  }

  public void submit(Append append) {
    if (append.isWitness()) {
      witnesses.add(new Witness(append, sequence.lastSegment()));
    } else {
      queue.add(append);
      queuedEntries += append.entries.length;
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
    List<Append> all = new ArrayList<>(queue);
    witnesses.forEach(waiting -> all.add(waiting.append));
    queue.clear();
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

  private boolean mayBegin() {
    if (paused || stopped || (queue.isEmpty() && witnesses.isEmpty())) {
      return false;
    }
    // Witness entries and closing a segment both need all earlier batches applied.
    return inFlight.isEmpty()
        || (inFlight.size() < IN_FLIGHT_MAX
            && queuedEntries >= largeEntries
            && !witnessReady()
            && writer.fits(1, 1));
  }

  private boolean begin() {
    Batch batch = new Batch();
    takeEmpty(batch);
    if (!queue.isEmpty() || witnessReady()) {
      if (writer.ensureSpace(1, 1, reserve)) {
        addWitnesses(batch);
        fill(batch);
      } else {
        host.spaceIsLow();
      }
    }
    return start(batch);
  }

  /** Empty appends at the head of the queue never wait for space. */
  private void takeEmpty(Batch batch) {
    while (!queue.isEmpty() && !queue.peek().hasNext()) {
      batch.ending.add(queue.poll());
    }
  }

  /** May become false again when the writer closes a segment. */
  private boolean witnessReady() {
    return !witnesses.isEmpty() && writer.isSummarized(witnesses.peek().segment);
  }

  private void addWitnesses(Batch batch) {
    while (witnessReady() && take(batch, witnesses.peek().append)) {
      witnesses.poll();
    }
  }

  private void fill(Batch batch) {
    while (!queue.isEmpty()) {
      Append append = queue.peek();
      int before = append.nextIndex();
      boolean all = take(batch, append);
      queuedEntries -= append.nextIndex() - before;
      if (!all) {
        return;
      }
      queue.poll();
    }
  }

  /** Returns false if only part of the append fits. */
  private boolean take(Batch batch, Append append) {
    while (append.hasNext()) {
      int index = append.nextIndex();
      boolean needed = host.stillNeeded(append, index);
      if (needed && !batch.fits(append.entries[index])) {
        return false;
      }
      if (needed) {
        batch.add(append, index);
      }
      append.advance();
    }
    batch.ending.add(append);
    return true;
  }

  private boolean start(Batch batch) {
    if (batch.ending.isEmpty() && batch.entries.isEmpty()) {
      return false;
    }
    inFlight.add(batch);
    if (batch.entries.isEmpty()) {
      timers.after(0, () -> written(batch, 0));
      return true;
    }
    addProgress(batch);
    long lsn = sequence.nextLsn();
    batch.lsn = lsn;
    batch.layout = BatchLayout.of(batch.entries);
    Payload buffer = writer.header(batch.entries, batch.packedBytes, batch.payloadPages, lsn);
    batch.firstPage = writer.allocate(buffer, batch.entries, batch.layout.headerPages(), lsn);
    count(batch, buffer.lengthBytes());
    if (buffer.lengthBytes() > OFFLOADED_BYTES_MIN && writer.offload().isPresent()) {
      copyAndWrite(writer.offload().get(), batch, buffer);
    } else {
      copyPayloads(batch, buffer.view());
      write(batch, buffer);
    }
    return true;
  }

  private void copyAndWrite(Offload offload, Batch batch, Payload buffer) {
    ByteBuffer into = buffer.view();
    // Only the last append can still be queued, where stop() would release it.
    Runnable release = batch.appends.getLast().retainPayload();
    offload.beside(
        () -> copyPayloads(batch, into),
        () -> {
          release.run();
          write(batch, buffer);
        });
  }

  private void write(Batch batch, Payload buffer) {
    Disk.Callback done =
        errno -> {
          buffer.release();
          written(batch, errno);
        };
    if (stopped) {
      done.done(Disk.EIO);
    } else {
      writer.writeAt(batch.firstPage, buffer, done);
    }
  }

  private void count(Batch batch, int batchBytes) {
    int overhead = batchBytes;
    for (int i = 0; i < batch.appends.size(); i++) {
      int bytes = batch.entries.get(i).storedBytes();
      writer.count(batch.appends.get(i).cause(), bytes);
      overhead -= bytes;
    }
    writer.count(WriteCause.LOG, overhead);
  }

  /** Defers progress while the writes it covers could still be taken for torn. */
  private void addProgress(Batch batch) {
    if (!writer.isSummarized(sequence.lastSegment())) {
      return;
    }
    int room = 0;
    while (room < PROGRESS_ENTRIES_MAX
        && writer.fits(batch.entries.size() + room + 1, batch.packedBytes, batch.payloadPages)) {
      room++;
    }
    batch.entries.addAll(host.takeProgress(room));
  }

  private static void copyPayloads(Batch batch, ByteBuffer into) {
    for (int i = 0; i < batch.appends.size(); i++) {
      if (batch.entries.get(i).kind().hasPayload()) {
        batch.appends.get(i).copyPayload(batch.indexes.get(i), into, batch.layout.at(i));
      }
    }
  }

  /** Applies completed batches in log order. */
  private void written(Batch batch, int errno) {
    batch.errno = errno;
    batch.returned = true;
    while (!inFlight.isEmpty() && inFlight.peek().returned) {
      Batch oldest = inFlight.peek();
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
  @Internal
  public long appliedLsn() {
    return appliedLsn;
  }

  private void apply(Batch batch) {
    if (batch.entries.isEmpty()) {
      return;
    }
    appliedLsn = batch.lsn;
    writer.applied(batch.layout.headerPages() + batch.payloadPages);
    for (int i = 0; i < batch.entries.size(); i++) {
      LogEntry entry = batch.entries.get(i);
      if (i >= batch.appends.size()) {
        host.progressApplied(entry);
        continue;
      }
      int at = batch.layout.at(i);
      long place =
          entry.kind().hasPayload()
              ? Place.of(batch.firstPage + at / PAGE_BYTES, at % PAGE_BYTES)
              : Place.NONE;
      host.applied(batch.appends.get(i), batch.indexes.get(i), place);
    }
  }

  /**
   * A witness entry, which waits for the summaries of earlier segments. Other appends may overtake
   * it.
   *
   * @param segment sequence of the last segment opened before it
   */
  private record Witness(Append append, long segment) {}

  /** The content of one disk write. */
  private final class Batch {
    /** Entries in log order; those beyond {@link #appends} are progress notes. */
    final List<LogEntry> entries = new ArrayList<>();

    final List<Append> appends = new ArrayList<>();
    final List<Integer> indexes = new ArrayList<>();

    /** Appends whose last entry is in this batch. */
    final List<Append> ending = new ArrayList<>();

    int packedBytes;
    int payloadPages;
    BatchLayout layout;
    long firstPage;
    boolean returned;
    int errno;
    long lsn;

    boolean fits(LogEntry entry) {
      int packed = packedBytes + BatchLayout.packedBytes(entry);
      int pages = payloadPages + (entry.fillsPage() ? 1 : 0);
      return pages + Format.pages(packed) <= BATCH_PAYLOAD_PAGES_MAX
          && entries.size() < BATCH_ENTRIES_MAX
          && writer.fits(entries.size() + 1, packed, pages);
    }

    void add(Append append, int index) {
      LogEntry entry = append.entries[index];
      entries.add(entry);
      appends.add(append);
      indexes.add(index);
      packedBytes += BatchLayout.packedBytes(entry);
      payloadPages += entry.fillsPage() ? 1 : 0;
    }
  }
}
