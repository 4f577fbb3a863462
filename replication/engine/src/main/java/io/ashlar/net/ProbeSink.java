package io.ashlar.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Discards the bytes of a {@link LinkProbe}, and steps aside for any other connection. A probe gets
 * no response and stays a newcomer, so it needs no authentication. Loop thread only.
 */
final class ProbeSink extends ChannelInboundHandlerAdapter {
  private int discardedBytes;

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    if (discardedBytes == 0
        && bytes.isReadable()
        && bytes.getByte(bytes.readerIndex()) != LinkProbe.MARK) {
      context.pipeline().remove(this);
      context.fireChannelRead(bytes);
      return;
    }
    discardedBytes += bytes.readableBytes();
    bytes.release();
    if (discardedBytes > LinkProbe.BYTES_MAX) {
      var _ = context.close();
    }
  }
}
