package io.ashlar.node.gateway;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.WriteBufferWaterMark;

/** Copies one direction of a connection, with backpressure. */
final class Relay extends ChannelInboundHandlerAdapter {
  private static final int BUFFER_BYTES = 1 << 20;

  private final Channel other;

  private Relay(Channel other) {
    this.other = other;
  }

  /** Joins two channels of one event loop until either closes. */
  static void join(Channel first, Channel second) {
    forward(first, second);
    forward(second, first);
  }

  private static void forward(Channel from, Channel to) {
    from.closeFuture().addListener(_ -> Sockets.close(to));
    from.pipeline().addLast(new Relay(to));
    from.config()
        .setWriteBufferWaterMark(new WriteBufferWaterMark(BUFFER_BYTES / 2, BUFFER_BYTES))
        .setAutoRead(true);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    other.write(bytes).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    other.flush();
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    other.config().setAutoRead(context.channel().isWritable());
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    Sockets.close(context.channel()); // the NFS client reconnects
  }
}
