package io.ashlar.protocol.snapshot;

import static io.ashlar.model.Blocks.BLOCK_BYTES;
import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRequest;
import io.ashlar.block.BlockRequest.Kind;
import io.ashlar.block.BlockRequest.Status;
import io.ashlar.block.BlockRun;
import io.ashlar.block.Payload;
import io.ashlar.budget.BulkBudget;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.model.Membership;
import io.ashlar.model.RollbackProgress;
import io.ashlar.model.Snapshot;
import io.ashlar.protocol.io.ReadPath;
import io.ashlar.protocol.io.RequestDispatcher;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.protocol.state.RecordClient;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Reverts the volume to a snapshot before the front-end starts. Differences are applied as ordinary
 * writes, so versions never decrease, and resync, newer snapshots and encryption need no special
 * case. It is idempotent, and resumes by its {@link RollbackProgress}. Loop thread only.
 *
 * <p>While the record marks the rollback as unstarted, it is a dry run that only checks that the
 * snapshot's blocks are readable. The mark is cleared before the first write (I22), so a rollback
 * that needs a lost block leaves the volume intact and can be cancelled.
 */
public final class Rollback {
  private static final int BLOCKS_AT_ONCE = 8 * EXTENT_BLOCKS;

  /** Reads start in bursts of this size, so that the replica can join them. */
  private static final int BURST_BLOCKS = 2 * EXTENT_BLOCKS;

  private static final long RETRY_NANOS = 1_000_000_000L;

  // The dry run records its progress after each eighth of its duration so far, within these bounds.
  private static final long RECORD_NANOS_MIN = 20_000_000L;
  private static final long RECORD_NANOS_MAX = 30_000_000_000L;

  /**
   * Adjacent blocks of one extent.
   *
   * @param differs whether all are known to differ, so that the volume's need not be read
   */
  private record Piece(long firstBlock, int count, boolean differs) {}

  private final CoordinatorContext context;
  private final ReadPath reads;
  private final RequestDispatcher requests;
  private final Snapshot snapshot;
  private final long session;
  private final Deque<Piece> pieces = new ArrayDeque<>();
  private final RollbackScan scan;

  /** The first block of each piece that is queued or in flight. */
  private final TreeSet<Long> unfinished = new TreeSet<>();

  private final int firstEpoch;
  private final long begunAt;
  private long recordedAt;
  private boolean dryRun;
  private int blocksInFlight;
  private long position;
  private long retryAt;
  private boolean flushing;
  private boolean durable;
  private long blocksRead;
  private long blocksWritten;
  private long blocksDone;
  private String waitsFor = "";

  public Rollback(
      CoordinatorContext context, ReadPath reads, RequestDispatcher requests, Snapshot snapshot) {
    this.context = context;
    this.reads = reads;
    this.requests = requests;
    this.snapshot = snapshot;
    this.session = requests.openSession();
    this.scan =
        new RollbackScan(
            context,
            snapshot,
            (first, count, differs) -> enqueue(new Piece(first, count, differs)));
    this.dryRun = context.record().membership().canCancelRollback();
    this.firstEpoch = context.epoch();
    this.begunAt = context.now();
    this.recordedAt = begunAt;
    context.record().membership().rollbackProgress().ifPresent(this::resume);
  }

  private void resume(RollbackProgress progress) {
    if (progress.isWriting()) {
      scan.skipWrittenSince(progress.writingEpoch());
    } else if (dryRun) {
      scan.resumeAt(progress.checkedExtents());
    }
  }

  private void enqueue(Piece piece) {
    pieces.add(piece);
    unfinished.add(piece.firstBlock);
  }

  /** Lets it read in disk order, within the budget of the coordinator's own replica. */
  public Rollback planningWithin(Supplier<BulkBudget> budget) {
    scan.planWithin(budget);
    return this;
  }

  /** The coordinator has ended. */
  public void close() {
    scan.close();
  }

  /** Whether all in-sync members durably hold the snapshot's content. */
  public boolean done() {
    return durable;
  }

  /** Blocks of the snapshot that it has asked for, in both passes. */
  public long blocksRead() {
    return blocksRead;
  }

  public long blocksWritten() {
    return blocksWritten;
  }

  /** Blocks compared so far, whether they differed or not. */
  public long blocksDone() {
    return blocksDone + scan.equalBlocks();
  }

  /** How far the writing pass has come through the volume's addresses. */
  public long positionBytes() {
    long extentBytes = (long) EXTENT_BLOCKS * BLOCK_BYTES;
    return Math.min(position, context.sizeBytes() / extentBytes) * extentBytes;
  }

  /** What blocks the rollback, for operators; "" if nothing does. */
  public String waitsFor() {
    return durable ? "" : waitsFor;
  }

  public void pump() {
    if (context.now() < retryAt || durable) {
      return;
    }
    if (blocksInFlight <= BLOCKS_AT_ONCE - BURST_BLOCKS) {
      while (blocksInFlight < BLOCKS_AT_ONCE && context.now() >= retryAt && hasPiece()) {
        blocksInFlight += pieces.peek().count;
        restore(pieces.poll());
      }
    }
    if (!dryRun) {
      boolean byScan = pieces.isEmpty() || scan.isInDiskOrder();
      position =
          Math.max(position, byScan ? scan.position() : pieces.peek().firstBlock / EXTENT_BLOCKS);
    }
    if (!hasPiece() && scan.isFinished() && blocksInFlight == 0 && !flushing) {
      if (dryRun) {
        startWriting();
      } else {
        flushing = true;
        submit(Kind.FLUSH, 0, 0, null, this::flushed);
      }
    } else if (!flushing) {
      recordProgress();
    }
  }

  private boolean mayRecord() {
    return !context.record().busy() && !context.record().uncertain() && context.policy().mayIssue();
  }

  /** Nothing waits for it: a record that lags only costs reads after an interruption. */
  private void recordProgress() {
    if (!mayRecord()) {
      return;
    }
    Membership membership = context.record().membership();
    Optional<RollbackProgress> recorded = membership.rollbackProgress();
    long interval = Math.clamp((recordedAt - begunAt) / 8, RECORD_NANOS_MIN, RECORD_NANOS_MAX);
    if (membership.rollback() != snapshot.number()
        || recorded.filter(RollbackProgress::isWriting).isPresent()
        || (dryRun && context.now() - recordedAt < interval)) {
      return;
    }
    RollbackProgress next =
        dryRun
            ? RollbackProgress.checkedUpTo(finishedExtents())
            : RollbackProgress.writingSince(firstEpoch);
    if (!recorded.equals(Optional.of(next))) {
      recordedAt = context.now();
      context.record().compareAndSet(membership.withRollbackProgress(next), context.now());
    }
  }

  private long finishedExtents() {
    long extents = Math.min(scan.handedOutBelow(), Blocks.extentsIn(context.sizeBytes()));
    return unfinished.isEmpty() ? extents : Math.min(extents, unfinished.first() / EXTENT_BLOCKS);
  }

  private boolean hasPiece() {
    if (pieces.isEmpty() && !scan.isFinished()) {
      scan.pump();
    }
    return !pieces.isEmpty();
  }

  private void startWriting() {
    if (!mayRecord()) {
      return;
    }
    RecordClient record = context.record();
    Membership membership = record.membership();
    if (membership.canCancelRollback()) {
      Membership started = membership.withRollbackUnstarted(false);
      record.compareAndSet(
          started.withRollbackProgress(RollbackProgress.writingSince(firstEpoch)), context.now());
    } else if (membership.rollback() == snapshot.number()) {
      dryRun = false;
      waitsFor = "";
      scan.restart();
      scan.pump();
    }
  }

  private void submit(
      Kind kind,
      long offsetBytes,
      long lengthBytes,
      Payload payload,
      BlockRequest.Completion done) {
    requests.submit(
        session, new BlockRequest(kind, offsetBytes, lengthBytes, false, payload, done));
  }

  private void flushed(Status status, Payload none) {
    flushing = false;
    durable = status == Status.OK;
    later(status);
  }

  private String remedy(Status status) {
    if (status != Status.IO_ERROR) {
      return "";
    }
    return dryRun
        ? ". The volume is unchanged: detach it and run 'ashlar volume cancel-rollback'"
        : ". Detach the volume, then roll back to another snapshot or run 'ashlar volume"
            + " cancel-rollback --force'";
  }

  private void later(Status status) {
    if (status != Status.OK) {
      retryAt = context.now() + RETRY_NANOS;
    }
  }

  private void restore(Piece piece) {
    if (piece.differs || (dryRun && piece.count > 1)) {
      restore(piece, null); // the current content matters only next to a lost block
      return;
    }
    reads.read(
        piece.firstBlock,
        piece.count,
        (status, present) -> {
          if (status == Status.OK || isLost(piece, status)) {
            restore(piece, present);
          } else {
            ended(piece, status);
          }
        });
  }

  /** Whether the block is corrupt on every replica. */
  private static boolean isLost(Piece piece, Status status) {
    return status == Status.IO_ERROR && piece.count == 1 && !piece.differs;
  }

  /**
   * @param present null if it was not needed, or if the volume's block is lost. If the snapshot's
   *     is lost too, reads of it keep failing
   */
  private void restore(Piece piece, BlockRun present) {
    blocksRead += piece.count;
    reads.read(
        Address.of(snapshot.number(), piece.firstBlock),
        piece.count,
        (status, past) -> {
          if (status == Status.OK) {
            if (dryRun) {
              ended(piece, Status.OK);
            } else {
              new Difference(piece, present, past).write();
            }
            past.release();
          } else {
            ended(piece, present == null && isLost(piece, status) ? Status.OK : status);
          }
          if (present != null) {
            present.release();
          }
        });
  }

  /** A failed piece is retried last, since the others may free space for it. */
  private void ended(Piece piece, Status status) {
    blocksInFlight -= piece.count;
    unfinished.remove(piece.firstBlock);
    if (status == Status.IO_ERROR && (piece.count > 1 || piece.differs)) {
      for (int i = 0; i < piece.count; i++) {
        enqueue(new Piece(piece.firstBlock + i, 1, false));
      }
      return;
    }
    if (status == Status.OK) {
      blocksDone += piece.count;
    } else {
      enqueue(piece);
      waitsFor =
          String.format(
                  "rollback to snapshot %s is retrying: block %s failed with %s",
                  snapshot.number(), piece.firstBlock, status)
              + remedy(status);
    }
    later(status);
  }

  /** Writes the differing blocks of one piece, coalescing adjacent ones. */
  private final class Difference {
    private final Piece piece;
    private final BlockRun present;
    private final BlockRun past;
    private int left = 1;
    private Status worst = Status.OK;

    Difference(Piece piece, BlockRun present, BlockRun past) {
      this.piece = piece;
      this.present = present;
      this.past = past;
    }

    void write() {
      int from = 0;
      while (from < past.count()) {
        int to = from + 1;
        if (differs(from)) {
          while (to < past.count() && differs(to) && hasData(to) == hasData(from)) {
            to++;
          }
          write(from, to);
        }
        from = to;
      }
      written(Status.OK, null);
    }

    private boolean hasData(int index) {
      return past.kinds()[index] == BlockKind.DATA;
    }

    private boolean differs(int index) {
      if (present == null) {
        return true;
      }
      boolean data = present.kinds()[index] == BlockKind.DATA;
      return data != hasData(index)
          || (data && present.versions()[index] != past.versions()[index]);
    }

    private void write(int from, int to) {
      long offset = (piece.firstBlock + from) * BLOCK_BYTES;
      long length = Math.min(context.sizeBytes() - offset, (long) (to - from) * BLOCK_BYTES);
      left++;
      blocksWritten += to - from;
      if (hasData(from)) {
        Payload bytes = past.payload().slice(past.payloadOffset(from), (int) length);
        submit(Kind.WRITE, offset, length, bytes, this::written);
      } else {
        submit(Kind.TRIM, offset, length, null, this::written);
      }
    }

    private void written(Status status, Payload none) {
      worst = status == Status.OK ? worst : status;
      if (--left == 0) {
        ended(piece, worst);
      }
    }
  }
}
