package io.ashlar.node.gateway;

import io.ashlar.control.HostPort;
import io.ashlar.control.v1.GatewayPlan;
import io.ashlar.control.v1.ShareView;
import io.ashlar.guard.RareLog;
import io.ashlar.model.VolumeId;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** The client side of one volume: a loopback address that leads to the current server. */
final class MountEndpoint {
  private static final RareLog rare = new RareLog(LoggerFactory.getLogger(MountEndpoint.class));
  private static final int PRIVILEGED_PORTS = 1024;
  private static final long RETRY_MILLIS = 500;

  /** Holding a connection while there is no server avoids the kernel's reconnect backoff. */
  private static final int ATTEMPTS = 120;

  private record Route(boolean published, long generation, String server, String address) {
    /** A server that is about to move still sends replies, and then closes its connections. */
    boolean continues(Route earlier) {
      return equals(earlier)
          || (published && generation == earlier.generation && address.isEmpty());
    }
  }

  private final VolumeId volume;
  private final String node;
  private final Export local;
  private final PeerLinks peers;
  private final EventLoopGroup loops;
  private final Connections connections = new Connections();
  private Optional<Channel> listener = Optional.empty();
  private String listenAddress = "";
  private volatile Route route = new Route(false, 0, "", "");

  MountEndpoint(VolumeId volume, String node, Export local, PeerLinks peers, EventLoopGroup loops) {
    this.volume = volume;
    this.node = node;
    this.local = local;
    this.peers = peers;
    this.loops = loops;
  }

  /** A changed route closes the connections, so the client resends without a TCP timeout. */
  void apply(GatewayPlan plan) throws IOException {
    ShareView share = plan.getShare();
    route =
        new Route(
            share.getClientsList().stream().anyMatch(client -> client.getNode().equals(node)),
            share.getGeneration(),
            share.getServerNode(),
            share.getServerAddress());
    connections.sweep();
    if (!listenAddress.equals(plan.getLocalAddress())) {
      listener.ifPresent(Sockets::close);
      listener = Optional.empty();
      listenAddress = plan.getLocalAddress();
    }
    if (listener.isEmpty() && !listenAddress.isEmpty()) {
      listener =
          Optional.of(
              Sockets.listen(
                  loops,
                  new InetSocketAddress(listenAddress, LoopbackAddresses.MOUNT_PORT),
                  this::accept));
    }
  }

  /** NFS trusts the user ids in requests, so only the kernel and root may connect. */
  private void accept(Channel client) {
    if (client.remoteAddress() instanceof InetSocketAddress from
        && from.getAddress().isLoopbackAddress()
        && from.getPort() < PRIVILEGED_PORTS) {
      forward(client, ATTEMPTS);
    } else {
      Sockets.close(client);
    }
  }

  private void forward(Channel client, int attempts) {
    Route chosen = route;
    if (!chosen.published()) {
      connections.keepWhile(client, () -> route.equals(chosen));
      client.pipeline().addLast(new RpcRejector());
      client.config().setAutoRead(true);
      return;
    }
    var _ =
        dial(client.eventLoop(), chosen)
            .whenCompleteAsync(
                (server, failure) -> {
                  if (failure == null) {
                    connections.keepWhile(client, () -> route.continues(chosen));
                    Relay.join(client, server);
                  } else if (attempts > 1) {
                    rare.warn(
                        "unavailable",
                        "event=nfs_server_unavailable volume={} node={} reason=\"{}\"",
                        volume,
                        chosen.server(),
                        failure.getMessage());
                    var _ =
                        client
                            .eventLoop()
                            .schedule(
                                () -> forward(client, attempts - 1),
                                RETRY_MILLIS,
                                TimeUnit.MILLISECONDS);
                  } else {
                    Sockets.close(client);
                  }
                },
                client.eventLoop());
  }

  private CompletableFuture<Channel> dial(EventLoop loop, Route to) {
    if (to.address().isEmpty()) {
      return CompletableFuture.failedFuture(new IOException("no server is running"));
    }
    Hello hello = new Hello(volume.value(), to.generation(), node);
    return to.server().equals(node)
        ? local.connect(loop, hello)
        : peers.dial(loop, to.server(), HostPort.parse(to.address()), hello);
  }
}
