package io.ashlar.node.frontend.fuse;

import io.ashlar.block.Payload;
import io.ashlar.sys.DirectMemory;
import io.ashlar.sys.FuseChannel;
import io.ashlar.sys.IoVectors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches one connection's replies to block requests until the end of the loop's turn. A single
 * reply wakes the softirq thread and the client, which both preempt the loop. Loop thread only.
 */
final class FuseReplyQueue {
  private static final Logger log = LoggerFactory.getLogger(FuseReplyQueue.class);
  private static final int REPLIES_MAX = 32;
  private static final int WRITE_REPLY_BYTES = FuseWire.OUT_HEADER_BYTES + 8;

  private final FuseChannel channel;
  private final Executor loop;
  private final ByteBuffer headers =
      ByteBuffer.allocateDirect(REPLIES_MAX * WRITE_REPLY_BYTES).order(ByteOrder.nativeOrder());
  private final long headersAddress = DirectMemory.addressOf(headers);
  private final List<IoVectors> vectors = new ArrayList<>();
  private final List<Payload> payloads = new ArrayList<>();
  private final Runnable endOfTurn = this::endOfTurn;
  private int queued;
  private boolean flushDue;
  private boolean failureLogged;

  FuseReplyQueue(FuseChannel channel, Executor loop) {
    this.channel = channel;
    this.loop = loop;
  }

  /** A reply without a body; errno 0 is success. */
  void status(long unique, int errno) {
    var _ = header(unique, errno, FuseWire.OUT_HEADER_BYTES, 0);
    enqueue();
  }

  void written(long unique, int sizeBytes) {
    var _ = header(unique, 0, WRITE_REPLY_BYTES, 0);
    headers.putInt(queued * WRITE_REPLY_BYTES + FuseWire.OUT_HEADER_BYTES, sizeBytes);
    enqueue();
  }

  /** Replies to a READ, and takes the data over. */
  void data(long unique, Payload data) {
    Payload direct = data.view().isDirect() ? data : copy(data);
    ByteBuffer view = direct.view();
    header(unique, 0, FuseWire.OUT_HEADER_BYTES, view.remaining())
        .add(DirectMemory.addressOf(view) + view.position(), view.remaining());
    payloads.add(direct);
    enqueue();
    if (view.remaining() > FuseMemory.SMALL_BYTES) {
      flush(); // queued data no longer counts against the volume's memory bound
    }
  }

  private static Payload copy(Payload heap) {
    int lengthBytes = heap.lengthBytes();
    ByteBuffer direct = ByteBuffer.allocateDirect(lengthBytes).put(heap.view()).flip();
    heap.release();
    return Payload.of(direct, lengthBytes, _ -> {});
  }

  private IoVectors header(long unique, int errno, int headerBytes, int dataBytes) {
    int at = queued * WRITE_REPLY_BYTES;
    headers.putInt(at, headerBytes + dataBytes).putInt(at + 4, -errno).putLong(at + 8, unique);
    if (vectors.size() == queued) {
      vectors.add(new IoVectors());
    }
    return vectors.get(queued).clear().add(headersAddress + at, headerBytes);
  }

  private void enqueue() {
    if (++queued == REPLIES_MAX) {
      flush();
    } else if (!flushDue) {
      try {
        loop.execute(endOfTurn);
        flushDue = true;
      } catch (RejectedExecutionException stopping) {
        flush();
      }
    }
  }

  private void endOfTurn() {
    flushDue = false;
    flush();
  }

  /** Whether a reply could not be written. */
  boolean hasFailed() {
    return failureLogged;
  }

  /** Writes the queued replies. They are dropped if the channel is closed. */
  void flush() {
    try {
      channel.writeAll(vectors.subList(0, queued));
    } catch (IOException failed) {
      if (!failureLogged) {
        failureLogged = true;
        log.error("event=fuse_reply_failed; later failures are not logged", failed);
      }
    }
    queued = 0;
    while (!payloads.isEmpty()) {
      payloads.removeLast().release();
    }
  }
}
