package io.ashlar.node.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;

/**
 * Relays one direction of a connection, with backpressure. Without TLS it reads only the beginning
 * of a large message, and {@link Splicer} moves the rest.
 */
final class Relay extends ChannelInboundHandlerAdapter {
  private static final int BUFFER_BYTES = 1 << 20;

  /** Most calls and replies without file data fit. */
  private static final int SPLICING_READ_BYTES = 8 << 10;

  private final Channel other;
  private final boolean splices;

  /** Bytes since the last flush. After a short read, nothing is waiting in the socket. */
  private int readBytes;

  private Relay(Channel other, boolean splices) {
    this.other = other;
    this.splices = splices;
  }

  /** Joins two channels of one event loop until either closes. */
  static void join(Channel first, Channel second) {
    boolean splices = Splicer.supports(first) && Splicer.supports(second);
    forward(first, second, splices);
    forward(second, first, splices);
  }

  private static void forward(Channel from, Channel to, boolean splices) {
    from.closeFuture().addListener(_ -> Sockets.close(to));
    from.pipeline().addLast(new Relay(to, splices));
    // Splicing resumes only once nothing is queued, so it leaves the buffering to the sockets.
    from.config()
        .setWriteBufferWaterMark(
            splices
                ? new WriteBufferWaterMark(1, 4 * SPLICING_READ_BYTES)
                : new WriteBufferWaterMark(BUFFER_BYTES / 2, BUFFER_BYTES));
    if (splices) {
      from.config()
          .setRecvByteBufAllocator(
              new FixedRecvByteBufAllocator(SPLICING_READ_BYTES).maxMessagesPerRead(1));
    }
    from.config().setAutoRead(true);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    readBytes += ((ByteBuf) bytes).readableBytes();
    other.write(bytes).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    other.flush();
    boolean more = splices && readBytes >= SPLICING_READ_BYTES;
    readBytes = 0;
    if (more) {
      splice(context.channel());
    }
  }

  private void splice(Channel from) {
    ReplyGate gate = from.pipeline().get(ReplyGate.class);
    CallTracker calls = other.pipeline().get(CallTracker.class);
    if (calls != null) {
      if (calls.passableBytes() > 0) {
        calls.passed(Splicer.move(from, other, calls.passableBytes()));
      }
    } else if (gate == null) {
      var _ = Splicer.move(from, other, Integer.MAX_VALUE);
    } else if (gate.passableBytes() > 0) {
      gate.passed(from.pipeline().context(gate), Splicer.move(from, other, gate.passableBytes()));
      other.flush();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    other.config().setAutoRead(context.channel().isWritable() || !context.channel().isActive());
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event == CallTracker.Event.DRAINING) {
      Sockets.close(other);
    }
    context.fireUserEventTriggered(event);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    Sockets.close(context.channel()); // the NFS client reconnects
  }
}
