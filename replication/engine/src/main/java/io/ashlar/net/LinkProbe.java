package io.ashlar.net;

import io.ashlar.network.ProbeResult;
import io.ashlar.network.ProbeResult.Kind;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.epoll.EpollSocketChannel;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Measures the link to a replication port: connects, sends bursts of small packets and then a
 * full-size one, and reads TCP's counters. Only the peer's kernel has to respond, so a busy daemon
 * does not look like a bad link. Runs on the connection's loop.
 */
public final class LinkProbe {
  /** The first byte of a probe, with which neither a frame nor a TLS record begins. */
  public static final byte MARK = (byte) 0xA5;

  public static final int BYTES_MAX = 128 << 10;

  private static final int TIMEOUT_MILLIS = 1_500;
  private static final int POLL_MILLIS = 50;
  private static final int BURSTS = 4;

  /** Within the initial congestion window, so that each write leaves as a packet of its own. */
  private static final int BURST_PACKETS = 8;

  /** A burst fits into one small frame even if TCP merges it. */
  private static final int SMALL_BYTES = 32;

  private final Channel channel;
  private final CompletableFuture<ProbeResult> result;
  private TcpCounters connected;
  private TcpCounters afterBursts;
  private int steps;
  private int waitedMillis;

  private LinkProbe(Channel channel, CompletableFuture<ProbeResult> result) {
    this.channel = channel;
    this.result = result;
  }

  /**
   * @param bootstrap has its loop and channel type
   */
  public static CompletableFuture<ProbeResult> start(Bootstrap bootstrap, InetSocketAddress peer) {
    CompletableFuture<ProbeResult> result = new CompletableFuture<>();
    ChannelFuture connecting =
        bootstrap
            .clone()
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, TIMEOUT_MILLIS)
            .handler(
                new ChannelInboundHandlerAdapter() {
                  @Override
                  public void exceptionCaught(ChannelHandlerContext context, Throwable reset) {
                    result.complete(ProbeResult.of(Kind.REFUSED));
                  }
                })
            .connect(peer);
    Channel channel = connecting.channel();
    var _ =
        connecting.addListener(done -> {
          if (!done.isSuccess()) {
            result.complete(
                ProbeResult.of(isRefusal(done.cause()) ? Kind.REFUSED : Kind.TIMED_OUT));
            return;
          }
          var _ =
              result.thenRun(() -> {
                var _ = channel.close();
              });
          if (channel instanceof EpollSocketChannel) {
            new LinkProbe(channel, result).poll();
          } else {
            result.complete(ProbeResult.of(Kind.PASSED));
          }
        });
    return result;
  }

  /** Whether the peer's kernel has refused the connection. */
  public static boolean isRefusal(Throwable failure) {
    return failure instanceof ConnectException && !(failure instanceof ConnectTimeoutException);
  }

  private void poll() {
    try {
      advance(TcpCounters.of(channel));
    } catch (ChannelException closedByPeer) {
      result.complete(ProbeResult.of(Kind.REFUSED));
    }
    if (!result.isDone()) {
      waitedMillis += POLL_MILLIS;
      var _ = channel.eventLoop().schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void advance(TcpCounters now) {
    if (!channel.isActive()) {
      result.complete(ProbeResult.of(Kind.REFUSED));
    } else if (now.acknowledged()) {
      nextStep(now);
    } else if (waitedMillis >= TIMEOUT_MILLIS) {
      channel
          .config()
          .setOption(ChannelOption.SO_LINGER, 0); // or the kernel would keep retransmitting
      result.complete(
          steps > BURSTS ? measured(Kind.LARGE_FRAMES_LOST, now) : ProbeResult.of(Kind.TIMED_OUT));
    }
  }

  private void nextStep(TcpCounters now) {
    waitedMillis = 0;
    if (steps == 0) {
      connected = now;
    }
    if (steps < BURSTS) {
      IntStream.range(0, BURST_PACKETS).forEach(_ -> send(SMALL_BYTES));
    } else if (steps == BURSTS) {
      afterBursts = now;
      send(now.segmentBytes());
    } else {
      result.complete(measured(Kind.PASSED, now));
    }
    steps++;
  }

  private void send(int bytes) {
    var _ =
        channel.writeAndFlush(channel.alloc().ioBuffer(bytes).writeByte(MARK).writeZero(bytes - 1));
  }

  private ProbeResult measured(Kind kind, TcpCounters now) {
    // The report of a needless retransmission may arrive only after the bursts.
    int lost = Math.min(afterBursts.lost(), now.lost()) - connected.lost();
    return new ProbeResult(
        kind, afterBursts.packets(), Math.max(0, lost), now.roundTripMicros(), now.frameBytes());
  }
}
