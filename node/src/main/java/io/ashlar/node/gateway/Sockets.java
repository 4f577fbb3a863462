package io.ashlar.node.gateway;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollSocketChannelConfig;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.spi.SelectorProvider;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Opens and closes the gateway's channels. They read nothing until they are told to. */
final class Sockets {
  private static final int READ_BYTES_MAX = 256 << 10;
  private static final int CONNECT_MILLIS = 2000;

  /** Shorter than an NFS lease, so that the client can reconnect and keep its locks. */
  private static final int PEER_TIMEOUT_SECONDS = 15;

  private static final int KEEPALIVE_SECONDS = 5;

  /** NIO cannot set TCP_USER_TIMEOUT. */
  private static final boolean EPOLL = Epoll.isAvailable();

  private Sockets() {}

  static EventLoopGroup newLoops(int threads) {
    return new MultiThreadIoEventLoopGroup(
        threads, EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
  }

  static Channel listen(EventLoopGroup loops, InetSocketAddress address, Consumer<Channel> accepted)
      throws IOException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loops)
            .channel(EPOLL ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
            .childHandler(initializer(accepted))
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(
          "cannot listen on " + address + ": " + bound.cause().getMessage(), bound.cause());
    }
    return bound.channel();
  }

  static ChannelFuture connect(EventLoop loop, InetSocketAddress address) {
    return bootstrap(loop)
        .channel(EPOLL ? EpollSocketChannel.class : NioSocketChannel.class)
        .connect(address);
  }

  /** An IPv4 connection in the calling thread's network namespace. */
  static ChannelFuture connectHere(EventLoop loop, InetSocketAddress from, InetSocketAddress to) {
    Channel channel =
        EPOLL
            ? new EpollSocketChannel(SocketProtocolFamily.INET)
            : new NioSocketChannel(SelectorProvider.provider(), SocketProtocolFamily.INET);
    ChannelFactory<Channel> created = () -> channel;
    return bootstrap(loop).channelFactory(created).connect(to, from);
  }

  private static Bootstrap bootstrap(EventLoop loop) {
    return new Bootstrap()
        .group(loop)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
        .handler(initializer(_ -> {}));
  }

  /**
   * Closes a link between gateways once its packets go unanswered. The NFS client's own timeout
   * covers only its connection to loopback, and TCP would retransmit for 15 minutes.
   */
  static void closeWhenUnreachable(Channel peer) {
    if (peer.config() instanceof EpollSocketChannelConfig tcp) {
      tcp.setTcpKeepIdle(KEEPALIVE_SECONDS);
      tcp.setTcpKeepIntvl(KEEPALIVE_SECONDS);
      tcp.setTcpUserTimeout((int) TimeUnit.SECONDS.toMillis(PEER_TIMEOUT_SECONDS));
    }
  }

  static CompletableFuture<Channel> whenConnected(ChannelFuture connecting) {
    CompletableFuture<Channel> connected = new CompletableFuture<>();
    connecting.addListener(_ -> {
      if (connecting.isSuccess()) {
        connected.complete(connecting.channel());
      } else {
        connected.completeExceptionally(connecting.cause());
      }
    });
    return connected;
  }

  static void close(Channel channel) {
    var _ = channel.close();
  }

  private static ChannelInitializer<Channel> initializer(Consumer<Channel> then) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(Channel channel) {
        configure(channel);
        then.accept(channel);
      }
    };
  }

  private static void configure(Channel channel) {
    channel
        .config()
        .setAutoRead(false)
        // The default allocator keeps allocating and zeroing chunks for buffers this large.
        .setAllocator(PooledByteBufAllocator.DEFAULT)
        .setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(1024, 16 << 10, READ_BYTES_MAX))
        .setOption(ChannelOption.SO_KEEPALIVE, true);
  }
}
