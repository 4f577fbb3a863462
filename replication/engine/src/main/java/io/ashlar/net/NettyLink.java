package io.ashlar.net;

import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import io.ashlar.env.Link;
import io.ashlar.guard.RareLog;
import io.ashlar.tls.Tls;
import io.ashlar.wire.FrameException;
import io.ashlar.wire.Message;
import io.ashlar.wire.MessageCodec;
import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.channels.NotYetConnectedException;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.slf4j.LoggerFactory;

/**
 * One connection as a {@link Link}. Small messages that are sent within one turn of the loop leave
 * with one flush. After the first bad byte nothing more is read. Loop thread only.
 */
final class NettyLink extends ChannelInboundHandlerAdapter implements Link<Message> {
  private static final RareLog LOG = new RareLog(LoggerFactory.getLogger(NettyLink.class));

  /** What a peer that reads nothing may make us keep; far above what the protocol has in flight. */
  private static final long UNSENT_BYTES_MAX = 256L << 20;

  /** Such a payload leaves at once, so that the other side has begun when the next one comes. */
  private static final int LARGE_BYTES = 128 << 10;

  /** Netty's default shrinks to the size of a heartbeat, and a write then takes several reads. */
  private static final AdaptiveRecvByteBufAllocator TLS_READS =
      new AdaptiveRecvByteBufAllocator(16 << 10, 16 << 10, 256 << 10);

  private Link.Handler<Message> handler;
  private final FrameReader reader;
  private final MessageCodec.Encoder encoder = new MessageCodec.Encoder();
  private ChannelHandlerContext context;
  private FrameWriter writer;
  private boolean flushDue;
  private boolean closed;
  private final Runnable introduced;
  private boolean heardFrom;

  /** When the frame was begun that is being read; 0 between two frames. */
  private long frameSince;

  private long frames;

  /**
   * @param introduced run when the other side's first message has come
   */
  NettyLink(Link.Handler<Message> handler, PayloadPool pool, Runnable introduced) {
    this.handler = handler;
    this.introduced = introduced;
    this.reader = new FrameReader(pool);
  }

  // ---- the link

  @Override
  public void send(Message message) {
    if (closed || !context.channel().isActive()) {
      message.discard();
      return;
    }
    if (message instanceof Message.Refused refused) {
      LOG.warn(
          "replica_refused",
          "event=replica_refused peer={} reason=\"{}\"",
          peer(),
          refused.reason());
    }
    MessageCodec.Frame frame = encoder.encode(message);
    Payload payload = frame.payload();
    writer.write(frame);
    if (unsentBytes() > UNSENT_BYTES_MAX) {
      fail("the other side does not read");
    } else if (payload != null && payload.lengthBytes() >= LARGE_BYTES) {
      writer.flush();
    } else if (!flushDue) {
      flushDue = true;
      context.executor().execute(this::flush);
    }
  }

  private void flush() {
    flushDue = false;
    writer.flush();
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      writer.flush();
      var _ = context.close();
    }
  }

  @Override
  public void detach(Consumer<Optional<Link<Message>>> then) {
    // Behind a flush that is due.
    context.executor().execute(Bugs.guarded("link", () -> deregister(then)));
  }

  private void deregister(Consumer<Optional<Link<Message>>> then) {
    Channel channel = context.channel();
    // Unsent payloads are released on this loop, and the handshake's timer runs on it.
    if (closed || !heardFrom || !channel.isActive() || unsentBytes() > 0) {
      then.accept(Optional.empty());
    } else {
      var _ =
          channel
              .deregister()
              .addListener(_ -> Bugs.guarded("link", () -> deregistered(then)).run());
    }
  }

  private void deregistered(Consumer<Optional<Link<Message>>> then) {
    if (closed || !context.channel().isActive()) {
      channelInactive(context); // Netty does not report that of a deregistered channel
      then.accept(Optional.empty());
    } else {
      reader.leavePool();
      then.accept(Optional.of(this));
    }
  }

  /** Continues a detached link on the calling loop. */
  void attach(EventLoop loop, PayloadPool pool, Link.Handler<Message> next) {
    handler = next;
    reader.enterPool(pool);
    var _ =
        loop.register(context.channel())
            .addListener(done -> {
              if (done.isSuccess()) {
                Bugs.guarded("link", () -> handler.opened(this)).run();
              } else {
                channelInactive(context);
              }
            });
  }

  private long unsentBytes() {
    ChannelOutboundBuffer unsent = context.channel().unsafe().outboundBuffer();
    return unsent == null ? 0 : unsent.totalPendingWriteBytes();
  }

  private void fail(String reason) {
    if (!closed) {
      closed = true;
      writer.discard();
      var _ = context.close();
      context.executor().execute(Bugs.guarded("link", () -> handler.closed(this, reason)));
    }
  }

  /** Kept by the channel since it was opened: one that is closed cannot be asked. */
  private SocketAddress peer() {
    return context.channel().remoteAddress();
  }

  /** Ends a connection that came in and is of no use. */
  void refuse(String reason) {
    LOG.warn(reason, "event=connection_refused peer={} reason=\"{}\"", peer(), reason);
    fail(reason);
  }

  /** Ends the connection if a frame was begun long ago and is not complete. */
  void checkProgress(long now, long nanosMax) {
    if (frameSince != 0 && now - frameSince > nanosMax) {
      refuse("half a frame, and nothing more for " + nanosMax / 1_000_000_000L + " s");
    }
  }

  // ---- the channel

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    context = ctx;
    boolean tls = ctx.pipeline().get(SslHandler.class) != null;
    writer = new FrameWriter(ctx, tls);
    if (tls) {
      ctx.channel().config().setRecvByteBufAllocator(TLS_READS);
      if (ctx.pipeline().get(SslHandler.class) instanceof PlacingSslHandler placing) {
        reader.readFrom(placing);
      }
    } else {
      reader.readFrom(ctx.channel());
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    var _ = peer();
    handler.opened(this);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object data) {
    ByteBuf in = (ByteBuf) data;
    try {
      if (!closed) {
        long before = frames;
        reader.read(in, this::deliver);
        noteProgress(frames > before);
      }
    } catch (FrameException e) {
      LOG.warn("bad_frame", "event=bad_frame peer={} reason=\"{}\"", peer(), e.getMessage());
      fail("bad frame: " + e.getMessage());
    } finally {
      in.release();
    }
  }

  private void noteProgress(boolean complete) {
    if (!reader.inFrame()) {
      frameSince = 0;
    } else if (complete || frameSince == 0) {
      frameSince = System.nanoTime();
    }
  }

  private void deliver(Message message) {
    frames++;
    if (!heardFrom) {
      heardFrom = true;
      introduced.run();
    }
    if (closed) {
      message.discard();
    } else if (message.speaker().isPresent()
        && !LinkTls.maySpeakFor(context.channel(), message.speaker().get())) {
      message.discard();
      refuse("it speaks for another node than its certificate is of");
    } else {
      handler.received(this, message);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    reader.close();
    fail("the connection was closed");
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof IOException) {
      fail(String.valueOf(cause.getMessage()));
    } else if (cause instanceof NotYetConnectedException) {
      fail("the socket is not connected"); // Netty's epoll transport reports ENOTCONN unchecked
    } else if (cause instanceof DecoderException && cause.getCause() instanceof SSLException tls) {
      String reason = Tls.reason(tls);
      LOG.warn("bad_tls", "event=bad_tls peer={} reason=\"{}\"", peer(), reason);
      fail("TLS: " + reason);
    } else {
      Bugs.halt("link", cause);
    }
  }
}
