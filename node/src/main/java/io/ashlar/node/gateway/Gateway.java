package io.ashlar.node.gateway;

import io.ashlar.control.HostPort;
import io.ashlar.control.v1.GatewayPlan;
import io.ashlar.control.v1.GatewayStatus;
import io.ashlar.guard.RareLog;
import io.ashlar.model.VolumeId;
import io.ashlar.tls.Tls;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/** Follows the node daemon's plans, and accepts the connections of other gateways. */
final class Gateway implements AutoCloseable {
  private static final RareLog rare = new RareLog(LoggerFactory.getLogger(Gateway.class));
  private static final int THREADS_MAX = 4;
  private static final int HANDSHAKES_MAX = 256;

  private record Volume(VolumeId id, Export export, MountEndpoint endpoint) {}

  private final String node;
  private final HostPort address;
  private final GatewayFiles files;
  private final PeerLinks peers;
  private final EventLoopGroup loops =
      Sockets.newLoops(Math.min(THREADS_MAX, Runtime.getRuntime().availableProcessors()));
  private final Map<String, Volume> volumes = new ConcurrentHashMap<>();

  /** Unauthenticated connections. Under overload the oldest close first. */
  private final Queue<Channel> handshakes = new LinkedBlockingQueue<>();

  /** Where other gateways are to connect: {@link #address}, or the second listener. */
  private HostPort advertised;

  private Optional<Channel> storageListener = Optional.empty();

  Gateway(String node, HostPort address, GatewayFiles files, Optional<Tls> tls) {
    this.advertised = address;
    this.node = node;
    this.address = address;
    this.files = files;
    this.peers = new PeerLinks(tls);
  }

  void listen() throws IOException {
    var _ = Sockets.listen(loops, address.address(), this::accept);
  }

  /** Applies every plan. Does no I/O on a volume. */
  void step() throws IOException {
    followStorageNetwork();
    for (VolumeId id : files.volumes()) {
      volumes.computeIfAbsent(
          id.value(),
          _ -> {
            Export export = new Export(id, files);
            return new Volume(id, export, new MountEndpoint(id, node, export, peers, loops));
          });
    }
    for (Volume volume : volumes.values()) {
      try {
        apply(volume, files.plan(volume.id()));
      } catch (IOException failed) {
        rare.warn(
            "plan",
            "event=plan_not_applied volume={} reason=\"{}\"",
            volume.id(),
            failed.toString());
      }
    }
  }

  /**
   * The node daemon selects the address, because an upgrade does not restart gateways. The first
   * listener stays, for controllers, which need not reach the storage network.
   */
  private void followStorageNetwork() {
    try {
      HostPort wanted =
          files.storageHost().map(host -> new HostPort(host, address.port())).orElse(address);
      if (!wanted.equals(advertised)) {
        Optional<Channel> next =
            wanted.address().equals(address.address())
                ? Optional.empty()
                : Optional.of(Sockets.listen(loops, wanted.address(), this::accept));
        storageListener.ifPresent(Sockets::close);
        storageListener = next;
        advertised = wanted;
      }
    } catch (IOException failed) {
      rare.warn("storage", "event=storage_network_not_used reason=\"{}\"", failed.getMessage());
    }
  }

  private void apply(Volume volume, GatewayPlan plan) throws IOException {
    GatewayStatus.Builder status = volume.export().apply(plan).setAddress(advertised.toString());
    try {
      volume.endpoint().apply(plan);
    } catch (IOException portTaken) {
      status.setProblem(portTaken.getMessage());
    }
    if (!plan.hasShare() && !status.getRunning()) {
      volumes.remove(volume.id().value());
      files.clean(volume.id());
    } else if (!status.build().equals(files.status(volume.id()))) {
      files.write(volume.id(), status.build());
    }
  }

  private void accept(Channel peer) {
    handshakes.add(peer);
    if (handshakes.size() > HANDSHAKES_MAX) {
      Optional.ofNullable(handshakes.poll()).ifPresent(Sockets::close);
    }
    var _ =
        peers
            .authenticate(peer)
            .thenCompose(hello -> connect(peer.eventLoop(), hello))
            .whenCompleteAsync(
                (server, failure) -> {
                  handshakes.remove(peer);
                  if (failure == null) {
                    Handshake.send(peer, Hello.ACCEPTED);
                    Relay.join(peer, server);
                  } else {
                    rare.warn(
                        "refused",
                        "event=nfs_connection_refused from={} reason=\"{}\"",
                        peer.remoteAddress(),
                        failure.getMessage());
                    Sockets.close(peer);
                  }
                },
                peer.eventLoop());
  }

  private CompletableFuture<Channel> connect(EventLoop loop, Hello hello) {
    Volume volume = volumes.get(hello.volume());
    return volume == null
        ? CompletableFuture.failedFuture(new IOException("unknown volume"))
        : volume.export().connect(loop, hello);
  }

  @Override
  public void close() {
    var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
