package io.ashlar.node.gateway;

import io.ashlar.tls.Tls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/** Exchanges the single lines that precede relaying. */
final class Handshake extends ByteToMessageDecoder {
  private static final int LINE_BYTES_MAX = 512;
  private static final long TIMEOUT_SECONDS = 10;

  private final CompletableFuture<String> line = new CompletableFuture<>();

  private Handshake() {}

  static void send(Channel channel, String line) {
    channel
        .writeAndFlush(Unpooled.copiedBuffer(line + "\n", StandardCharsets.US_ASCII))
        .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
  }

  /** Completes on the channel's loop. A failure closes the channel. */
  static CompletableFuture<String> receive(Channel channel) {
    Handshake handler = new Handshake();
    var timeout =
        channel
            .eventLoop()
            .schedule(
                () -> handler.fail(channel, new IOException("the handshake timed out")),
                TIMEOUT_SECONDS,
                TimeUnit.SECONDS);

    channel.pipeline().addLast(handler);
    channel.config().setAutoRead(true);
    return handler.line.whenComplete((_, _) -> timeout.cancel(false));
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws IOException {
    int length = in.bytesBefore((byte) '\n');
    if (in.readableBytes() > LINE_BYTES_MAX || (length >= 0 && length + 1 < in.readableBytes())) {
      in.skipBytes(in.readableBytes());
      throw new IOException("invalid handshake");
    }
    if (length >= 0) {
      String text = in.readCharSequence(length, StandardCharsets.US_ASCII).toString();
      in.skipBytes(1);
      context.channel().config().setAutoRead(false);
      context.pipeline().remove(this);
      line.complete(text);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    fail(context.channel(), cause);
  }

  @Override
  protected void decodeLast(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    fail(context.channel(), new IOException("the peer closed the connection during the handshake"));
  }

  private void fail(Channel channel, Throwable cause) {
    line.completeExceptionally(
        cause.getCause() instanceof SSLException tls
            ? new IOException("TLS failed: " + Tls.reason(tls))
            : cause);
    Sockets.close(channel);
  }
}
