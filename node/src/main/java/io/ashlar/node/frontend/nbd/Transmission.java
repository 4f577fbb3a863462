package io.ashlar.node.frontend.nbd;

import io.ashlar.block.BlockDevice;
import io.ashlar.block.BlockDevice.Run;
import io.ashlar.block.BlockRequest;
import io.ashlar.block.BlockRequest.Kind;
import io.ashlar.block.BlockRequest.Status;
import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import io.ashlar.net.IncomingPayload;
import io.ashlar.node.frontend.nbd.Exports.Export;
import io.ashlar.node.frontend.queue.Backpressure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The requests of one connection, which is one session of the device. Loop thread only.
 *
 * <p>Reading the socket never waits for a reply to leave, because the kernel's driver can refuse to
 * receive until it has finished sending (docs/internals/front-ends.md#nbd). So a read that lacks
 * memory waits in a queue, and a write waits only for requests that the device has not completed. A
 * large write is passed on in pieces as it arrives, so announcing one costs no memory.
 */
final class Transmission implements NbdConnection.Phase {
  /** Requests whose reply has not left. The kernel has no more tags, so this never blocks it. */
  private static final int REQUESTS_MAX = 128;

  /** Longest range asked of the device at once for a block status, which may answer less. */
  private static final long STATUS_BYTES_MAX = 1L << 30;

  private static final int STATUS_RUNS_MAX = 4096;

  /**
   * What a write is cut into, as soon as it has come; the coordinator would cut it the same way.
   */
  private static final int PIECE_BYTES = 512 << 10;

  private final NbdConnection connection;
  private final Replies replies;
  private final PayloadPool pool;
  private final IncomingPayload incoming;
  private final Backpressure budget;
  private final BlockDevice device;
  private final boolean readOnly;
  private final boolean allocation;
  private final long session;
  private final ByteBuf header = Unpooled.buffer(Nbd.REQUEST_BYTES, Nbd.REQUEST_BYTES);

  private final Deque<NbdRequest> waitingReads = new ArrayDeque<>();

  /** A write whose payload stays in the socket until there is memory for it, or null. */
  private NbdRequest waitingWrite;

  private PieceWrite writing;
  private long skipping;
  private int requests;

  /** The payloads of the requests that the device has not completed. */
  private long deviceBytes;

  private long unsentBytes;
  private boolean draining;
  private boolean lost;

  Transmission(
      NbdConnection connection,
      Replies replies,
      PayloadPool pool,
      IncomingPayload incoming,
      Backpressure budget,
      Export export,
      boolean allocation) {
    this.connection = connection;
    this.replies = replies;
    this.pool = pool;
    this.incoming = incoming;
    this.budget = budget;
    this.device = export.device();
    this.readOnly = export.readOnly();
    this.allocation = allocation;
    this.session = device.openSession();
  }

  @Override
  public boolean ready() {
    return incoming.begun() || (waitingWrite == null && requests < REQUESTS_MAX);
  }

  @Override
  public void resume() {
    while (!waitingReads.isEmpty() && budget.admits(deviceBytes + unsentBytes)) {
      read(waitingReads.remove());
    }
    if (waitingWrite != null && budget.admits(deviceBytes)) {
      NbdRequest request = waitingWrite;
      waitingWrite = null;
      write(request);
    }
  }

  @Override
  public void take(ByteBuf in) {
    if (skipping > 0) {
      int skipped = (int) Math.min(skipping, in.readableBytes());
      in.skipBytes(skipped);
      skipping -= skipped;
    } else if (incoming.begun()) {
      if (incoming.fill(in)) {
        writing.submit(incoming.take());
        nextPiece();
      }
    } else {
      header.writeBytes(in, Math.min(in.readableBytes(), header.writableBytes()));
      if (!header.isWritable()) {
        NbdRequest request = NbdRequest.read(header);
        header.clear();
        start(request);
      }
    }
  }

  private void nextPiece() {
    int length = (int) Math.min(PIECE_BYTES, writing.left());
    if (length > 0) {
      hold(length);
      incoming.begin(writing.lease(pool, length));
    }
  }

  private void hold(long bytes) {
    deviceBytes += bytes;
    budget.take(bytes);
  }

  private void start(NbdRequest request) {
    if (request.magic() != Nbd.REQUEST_MAGIC) {
      connection.violated("wrong magic of a request");
      return;
    }
    if (request.type() == Nbd.CMD_DISC) {
      drain();
      return;
    }
    requests++;
    int refusal = refusal(request);
    if (refusal != Nbd.OK) {
      skipping = request.payloadBytes();
      finish(replies.error(request.cookie(), refusal, "refused"), 0);
    } else if (request.lengthBytes() == 0 && request.type() != Nbd.CMD_FLUSH) {
      finish(replies.done(request.cookie()), 0);
    } else {
      serve(request);
    }
  }

  /** Why a request is not even started, or OK. */
  private int refusal(NbdRequest request) {
    if (draining) {
      return Nbd.ESHUTDOWN;
    }
    if (!request.flagsAreKnown(replies.structured())) {
      return Nbd.EINVAL;
    }
    if (readOnly && request.changes()) {
      return Nbd.EPERM;
    }
    boolean fits = request.fits(device.geometry().sizeBytes());
    boolean payloadFits = request.lengthBytes() <= Nbd.PAYLOAD_BYTES_MAX;
    return switch (request.type()) {
      case Nbd.CMD_READ ->
          fits && payloadFits && (request.lengthBytes() > 0 || !replies.structured())
              ? Nbd.OK
              : Nbd.EINVAL;
      case Nbd.CMD_WRITE -> !payloadFits ? Nbd.EINVAL : fits ? Nbd.OK : Nbd.ENOSPC;
      case Nbd.CMD_TRIM, Nbd.CMD_WRITE_ZEROES -> fits ? Nbd.OK : Nbd.ENOSPC;
      case Nbd.CMD_FLUSH -> Nbd.OK;
      case Nbd.CMD_BLOCK_STATUS ->
          allocation && fits && request.lengthBytes() > 0 ? Nbd.OK : Nbd.EINVAL;
      default -> Nbd.EINVAL;
    };
  }

  private void serve(NbdRequest request) {
    switch (request.type()) {
      case Nbd.CMD_READ -> waitingReads.add(request);
      case Nbd.CMD_WRITE -> waitingWrite = request;
      case Nbd.CMD_FLUSH -> submit(request, Kind.FLUSH);
      case Nbd.CMD_TRIM -> submit(request, Kind.TRIM);
      case Nbd.CMD_WRITE_ZEROES -> zero(request);
      case Nbd.CMD_BLOCK_STATUS -> status(request);
      default -> throw new IllegalStateException("request " + request + " was not refused");
    }
  }

  private void read(NbdRequest request) {
    hold(request.lengthBytes());
    submit(request, Kind.READ);
  }

  private void write(NbdRequest request) {
    writing =
        new PieceWrite(
            device,
            session,
            request,
            (status, leasedBytes) -> {
              deviceBytes -= leasedBytes;
              budget.giveBack(leasedBytes);
              completed(request, status, null);
            });
    nextPiece();
  }

  private void zero(NbdRequest request) {
    if (request.has(Nbd.FLAG_NO_HOLE)) {
      new ZeroWriter(device, session, pool, status -> completed(request, status, null))
          .write(request.offset(), request.lengthBytes(), request.has(Nbd.FLAG_FUA));
    } else {
      submit(request, Kind.ZERO);
    }
  }

  /** A flush says nothing of a range, whatever the client put there. */
  private void submit(NbdRequest request, Kind kind) {
    boolean ranged = kind != Kind.FLUSH;
    device.submit(
        session,
        new BlockRequest(
            kind,
            ranged ? request.offset() : 0,
            ranged ? request.lengthBytes() : 0,
            request.has(Nbd.FLAG_FUA),
            null,
            (status, result) -> completed(request, status, result)));
  }

  private void status(NbdRequest request) {
    long length = Math.min(request.lengthBytes(), STATUS_BYTES_MAX);
    device.mapped(
        session,
        request.offset(),
        length,
        (status, runs) -> {
          if (status != Status.OK) {
            completed(request, status, null);
          } else {
            int count = request.has(Nbd.FLAG_REQ_ONE) ? 1 : STATUS_RUNS_MAX;
            List<Run> told = new ArrayList<>(runs.subList(0, Math.min(count, runs.size())));
            finish(replies.status(request.cookie(), told), 0);
          }
        });
  }

  private void completed(NbdRequest request, Status status, Payload data) {
    long readBytes = request.type() == Nbd.CMD_READ ? request.lengthBytes() : 0;
    deviceBytes -= readBytes;
    unsentBytes += readBytes;
    if (status != Status.OK) {
      finish(replies.error(request.cookie(), errorOf(status), status.toString()), readBytes);
    } else if (data != null) {
      finish(replies.data(request.cookie(), request.offset(), data), readBytes);
    } else {
      finish(replies.done(request.cookie()), readBytes);
    }
    if (waitingWrite != null) {
      connection.pump(); // the reply may not leave before that write is read
    }
  }

  private static int errorOf(Status status) {
    return switch (status) {
      case OK -> Nbd.OK;
      case IO_ERROR -> Nbd.EIO;
      case NO_SPACE -> Nbd.ENOSPC;
      case INVALID -> Nbd.EINVAL;
      case SHUT_DOWN -> Nbd.ESHUTDOWN;
    };
  }

  private void finish(ChannelFuture sent, long readBytes) {
    sent.addListener(ignored -> {
      requests--;
      unsentBytes -= readBytes;
      budget.giveBack(readBytes);
      if (draining && requests == 0) {
        connection.closeAfterReplies();
      } else {
        connection.pump();
      }
    });
  }

  @Override
  public boolean owed() {
    return incoming.begun() || skipping > 0 || header.isReadable();
  }

  @Override
  public void drain() {
    draining = true;
    if (requests == 0) {
      connection.closeAfterReplies();
    }
  }

  /** Gives back a payload that never became complete; the device forgets what waits. */
  @Override
  public void lost() {
    if (!lost) {
      lost = true;
      waitingReads.clear();
      waitingWrite = null;
      if (incoming.begun()) {
        incoming.discard();
        writing.abandon();
      }
      device.endSession(session);
    }
  }
}
