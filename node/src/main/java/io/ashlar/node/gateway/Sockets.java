package io.ashlar.node.gateway;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.function.Consumer;

/** Opens and closes the gateway's channels. They read nothing until they are told to. */
final class Sockets {
  private static final int READ_BYTES_MAX = 256 << 10;
  private static final int CONNECT_MILLIS = 2000;

  private Sockets() {}

  static Channel listen(EventLoopGroup loops, InetSocketAddress address, Consumer<Channel> accepted)
      throws IOException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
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
    return new Bootstrap()
        .group(loop)
        .channel(NioSocketChannel.class)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
        .handler(initializer(_ -> {}))
        .connect(address);
  }

  /** Takes over a connected socket. Call it on the loop. */
  static Channel adopt(EventLoop loop, SocketChannel socket) {
    Channel channel = new NioSocketChannel(socket);
    configure(channel);
    return loop.register(channel).channel();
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
