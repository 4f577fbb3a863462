package io.ashlar.node.network;

import io.ashlar.control.HostPort;
import io.ashlar.net.LinkProbe;
import io.ashlar.network.ProbeResult;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs probes on a thread of its own, so that a stuck data loop does not look like a bad link. */
final class TcpProber implements PeerProbes.Prober, AutoCloseable {
  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1,
          new DefaultThreadFactory("link-probes", true),
          Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
  private final Bootstrap bootstrap =
      new Bootstrap()
          .group(loop)
          .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
          .option(ChannelOption.ALLOCATOR, UnpooledByteBufAllocator.DEFAULT);

  @Override
  public CompletableFuture<ProbeResult> probe(String address) {
    try {
      return LinkProbe.start(bootstrap, HostPort.parse(address).address())
          // A loop that is closed meanwhile would never complete it.
          .orTimeout(1, TimeUnit.MINUTES);
    } catch (IllegalArgumentException invalidAddress) {
      return CompletableFuture.completedFuture(ProbeResult.of(ProbeResult.Kind.REFUSED));
    }
  }

  @Override
  public void close() {
    var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }
}
