package io.ashlar.net;

import io.ashlar.block.Payload;
import io.ashlar.wire.MessageCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import java.nio.ByteBuffer;

/**
 * Writes frames to a channel. With TLS, small frames are packed into full records: SslHandler would
 * copy them together anyway, but with two buffers, two queue entries and a promise for each frame.
 * Loop thread only.
 */
final class FrameWriter {
  /** The plaintext of a full TLS record (RFC 8446, section 5.1). */
  private static final int RECORD_BYTES = 16 << 10;

  /** Ciphertext of this size is still in the CPU's cache when the socket copies it. */
  private static final int SLICE_BYTES = 128 << 10;

  private final ChannelHandlerContext context;
  private final boolean tls;
  private ByteBuf record;

  FrameWriter(ChannelHandlerContext context, boolean tls) {
    this.context = context;
    this.tls = tls;
  }

  /** Takes the frame's payload. {@link #flush} or {@link #discard} must follow. */
  void write(MessageCodec.Frame frame) {
    ByteBuffer head = frame.head();
    if (tls) {
      pack(head);
    } else {
      var _ =
          context.write(
              context.alloc().ioBuffer(head.remaining()).writeBytes(head), context.voidPromise());
    }
    if (frame.payload() != null) {
      writePayload(frame.payload());
    }
  }

  private void writePayload(Payload payload) {
    if (tls && payload.lengthBytes() <= RECORD_BYTES) {
      pack(payload.view());
      payload.release();
    } else {
      endRecord();
      ByteBuf bytes = Unpooled.wrappedBuffer(payload.view());
      while (tls && bytes.readableBytes() > SLICE_BYTES) {
        var _ = context.writeAndFlush(bytes.readRetainedSlice(SLICE_BYTES), context.voidPromise());
      }
      var _ = context.write(bytes).addListener(_ -> payload.release());
    }
  }

  private void pack(ByteBuffer bytes) {
    int end = bytes.limit();
    while (bytes.position() < end) {
      if (record == null) {
        record = context.alloc().ioBuffer(RECORD_BYTES);
      }
      record.writeBytes(bytes.limit(Math.min(end, bytes.position() + record.writableBytes())));
      if (!record.isWritable()) {
        endRecord();
      }
    }
  }

  private void endRecord() {
    if (record != null) {
      ByteBuf complete = record;
      record = null;
      var _ = context.write(complete, context.voidPromise());
    }
  }

  void flush() {
    endRecord();
    context.flush();
  }

  void discard() {
    if (record != null) {
      record.release();
      record = null;
    }
  }
}
