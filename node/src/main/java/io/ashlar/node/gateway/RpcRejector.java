package io.ashlar.node.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.util.List;

/**
 * Denies every RPC call (RFC 5531) of a node that the volume was taken from. Its hard mount would
 * otherwise hang forever, and keep dirty pages that could overwrite newer data later.
 */
final class RpcRejector extends ByteToMessageDecoder {
  private static final int LAST_FRAGMENT = 1 << 31;
  private static final int REPLY_BYTES = 20;
  private static final int REPLY = 1;
  private static final int MSG_DENIED = 1;
  private static final int AUTH_ERROR = 1;
  private static final int AUTH_TOOWEAK = 5;

  private int xid;

  /** Of the current call. */
  private int remainingBytes;

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws IOException {
    if (remainingBytes > 0) {
      int skipped = Math.min(remainingBytes, in.readableBytes());
      in.skipBytes(skipped);
      remainingBytes -= skipped;
      if (remainingBytes == 0) {
        var _ =
            context.writeAndFlush(
                Unpooled.copyInt(
                    LAST_FRAGMENT | REPLY_BYTES, xid, REPLY, MSG_DENIED, AUTH_ERROR, AUTH_TOOWEAK));
      }
    } else if (in.readableBytes() >= 2 * Integer.BYTES) {
      int length = in.readInt() ^ LAST_FRAGMENT;
      xid = in.readInt();
      if (length <= Integer.BYTES) {
        throw new IOException("fragmented or empty RPC call"); // Linux sends neither
      }
      remainingBytes = length - Integer.BYTES;
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    Sockets.close(context.channel());
  }
}
