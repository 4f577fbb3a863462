package io.ashlar.net;

import io.ashlar.block.Payload;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.RecvByteBufAllocator.DelegatingHandle;
import io.netty.channel.RecvByteBufAllocator.ExtendedHandle;
import io.netty.util.UncheckedBooleanSupplier;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;

/**
 * The payload that a connection is about to receive. What is large is read from the socket right to
 * where it belongs; the rest is copied there. Loop thread only.
 */
public final class IncomingPayload {
  /** For less, a read that may bring the next requests too is worth more than the copy. */
  private static final int PLACED_BYTES_MIN = 16 << 10;

  /** Netty would size buffers by the last small messages, and a write of 4 KiB took two reads. */
  private static final int BUFFER_BYTES_MIN = 16 << 10;

  private static final int BUFFER_BYTES_MAX = 64 << 10;

  private Payload payload;
  private ByteBuffer room;

  /** The last buffer that was made of the room, whose bytes are in their place. */
  private ByteBuf placed;

  /** What arrives next is this payload, which is taken over. */
  public void begin(Payload next) {
    payload = next;
    room = next.view();
  }

  /** Whether one has begun and was not taken. */
  public boolean begun() {
    return payload != null;
  }

  /** Takes what it can use; says whether the payload is complete. */
  public boolean fill(ByteBuf in) {
    int count = Math.min(in.readableBytes(), room.remaining());
    if (in == placed) {
      in.skipBytes(count);
    } else if (count > 0) {
      in.readBytes(room.slice(room.position(), count));
    }
    room.position(room.position() + count);
    return !room.hasRemaining();
  }

  /** The payload, which is the caller's from now on. */
  public Payload take() {
    Payload complete = payload;
    payload = null;
    room = null;
    placed = null;
    return complete;
  }

  /** A heap copy of what has arrived so far. */
  ByteBuf copyReceived() {
    return Unpooled.copiedBuffer(room.slice(0, room.position()));
  }

  /**
   * An empty buffer over the missing bytes, which {@link #fill} does not copy; null if few are
   * missing.
   */
  ByteBuf place() {
    if (room == null || room.remaining() < PLACED_BYTES_MIN) {
      return null;
    }
    placed = Unpooled.wrappedBuffer(room.slice()).clear();
    return placed;
  }

  /** Gives back a payload that was begun. */
  public void discard() {
    if (payload != null) {
      take().release();
    }
  }

  /**
   * Has the channel read into the payload. Not for one with TLS, whose bytes mean something else.
   *
   * @param upToDate whether everything that was read before has been given to {@link #fill}
   */
  public void readFrom(Channel channel, BooleanSupplier upToDate) {
    channel.config().setRecvByteBufAllocator(new PlacingAllocator(upToDate));
  }

  /** Sizes all other buffers by what has come before. */
  private final class PlacingAllocator extends AdaptiveRecvByteBufAllocator {
    private final BooleanSupplier upToDate;

    PlacingAllocator(BooleanSupplier upToDate) {
      super(BUFFER_BYTES_MIN, BUFFER_BYTES_MIN, BUFFER_BYTES_MAX);
      this.upToDate = upToDate;
    }

    @Override
    @SuppressWarnings("deprecation") // Netty's own way to extend it
    public Handle newHandle() {
      return new PlacingHandle((ExtendedHandle) super.newHandle(), upToDate);
    }
  }

  private final class PlacingHandle extends DelegatingHandle implements ExtendedHandle {
    private final ExtendedHandle sizing;
    private final BooleanSupplier upToDate;

    PlacingHandle(ExtendedHandle sizing, BooleanSupplier upToDate) {
      super(sizing);
      this.sizing = sizing;
      this.upToDate = upToDate;
    }

    @Override
    public ByteBuf allocate(ByteBufAllocator allocator) {
      ByteBuf place = upToDate.getAsBoolean() ? place() : null;
      return place == null ? super.allocate(allocator) : place;
    }

    @Override
    public boolean continueReading(UncheckedBooleanSupplier maybeMore) {
      return sizing.continueReading(maybeMore);
    }
  }
}
