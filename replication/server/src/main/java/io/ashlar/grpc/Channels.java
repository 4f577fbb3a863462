package io.ashlar.grpc;

import io.ashlar.tls.Tls;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Optional;

/** Channels to other daemons. */
public final class Channels {
  /**
   * A machine that has just come up answers at once, but only the next question: TCP repeats one
   * after 1, 3 and 7 s, while callers try anew each second.
   */
  private static final int CONNECT_MILLIS_MAX = 1_000;

  /**
   * Not gRPC's default of epoll. When the node itself rejects a connection, as kube-proxy does for
   * a Service without endpoints, that transport keeps the socket open and spins on its error.
   */
  private static final EventLoopGroup LOOPS =
      new MultiThreadIoEventLoopGroup(
          new DefaultThreadFactory("grpc-client", true), NioIoHandler.newFactory());

  private Channels() {}

  /**
   * @param tls none for plain text
   * @param name that the other side has to prove; see {@link io.ashlar.tls.TlsNames}
   */
  public static ManagedChannel to(String host, int port, Optional<Tls> tls, String name) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(host, port)
            .channelType(NioSocketChannel.class)
            .eventLoopGroup(LOOPS)
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX);
    if (tls.isEmpty()) {
      return builder.usePlaintext().build();
    }
    return builder
        .sslContext(Tls.built(GrpcSslContexts.configure(tls.get().client(), Tls.provider())))
        .overrideAuthority(name)
        .build();
  }

  /**
   * To be asked before a call to somebody who may have come back: by itself a channel waits longer
   * and longer before it tries to connect again, up to two minutes, and fails all calls meanwhile.
   */
  public static void connectAtOnce(ManagedChannel channel) {
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      channel.enterIdle();
    }
  }
}
