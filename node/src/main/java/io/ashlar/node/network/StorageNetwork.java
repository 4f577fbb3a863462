package io.ashlar.node.network;

import io.ashlar.control.HostPort;
import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.control.v1.NetworkReport;
import io.ashlar.control.v1.NodeAddress;
import io.ashlar.guard.RareLog;
import io.ashlar.guard.ThreadFailures;
import io.ashlar.model.NodeId;
import io.ashlar.network.LocalAddress;
import io.ashlar.network.NetworkSelector;
import io.ashlar.node.agent.HeartbeatListener;
import io.ashlar.node.gateway.GatewayFiles;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the replication server and the NFS gateway on the node's address in the storage network,
 * and reports its links to the peers in heartbeats. Runs on a thread of its own.
 */
public final class StorageNetwork implements HeartbeatListener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StorageNetwork.class);
  private static final RareLog RARE = new RareLog(LOG);
  private static final Duration ROUND = Duration.ofSeconds(2);

  /** Listing the interfaces of a node with many pods is slow. */
  private static final int ROUNDS_PER_REFRESH = 5;

  /** The replication server. */
  @FunctionalInterface
  public interface Server {
    /** Returns what closes the listener and its connections. */
    Runnable listen(HostPort address) throws IOException;
  }

  private final ReplicationAddress address;
  private final TcpProber prober = new TcpProber();
  private final PeerProbes probes;
  private final GatewayFiles gateway;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("storage-network").daemon().factory());
  private volatile List<NodeAddress> peers = List.of();
  private volatile Optional<NetworkReport> report = Optional.empty();
  private volatile HostPort listening;
  private Supplier<List<String>> connectedVolumes = List::of;
  private Runnable stopListening = () -> {};
  private long rounds;

  /**
   * @param configured applies without a selector, and always gives the port
   */
  public StorageNetwork(
      NodeId node, Optional<NetworkSelector> selector, HostPort configured, GatewayFiles gateway)
      throws IOException {
    this.address = new ReplicationAddress(selector, configured, LocalAddress::all);
    this.probes = new PeerProbes(node, prober, System::nanoTime);
    this.gateway = gateway;
    address.refresh();
    this.listening = address.current();
  }

  /** The address to register. */
  public HostPort address() {
    return listening;
  }

  public void learn(List<NodeAddress> nodes) {
    peers = nodes;
  }

  /**
   * Blocks until the server listens.
   *
   * @param advertise told of every later address
   */
  public void start(Server server, Consumer<HostPort> advertise, Supplier<List<String>> connected)
      throws IOException {
    connectedVolumes = connected;
    stopListening = server.listen(listening);
    LOG.info("event=replication_listening address={}", listening);
    var _ =
        thread.scheduleWithFixedDelay(
            ThreadFailures.repeatable(() -> round(server, advertise)),
            0,
            ROUND.toMillis(),
            TimeUnit.MILLISECONDS);
  }

  private void round(Server server, Consumer<HostPort> advertise) {
    try {
      Optional<String> socketError = socketError();
      // Listing the interfaces takes a socket too.
      if (socketError.isEmpty() && rounds++ % ROUNDS_PER_REFRESH == 0) {
        follow(server, advertise);
      }
      NetworkReport.Builder next = probes.round(peers).setMissingNetwork(address.missingNetwork());
      if (probes.suspectsPeer()) {
        next.addAllConnectedVolumes(connectedVolumes.get());
        socketError.ifPresent(next::setSocketError);
      }
      publish(next.build());
    } catch (IOException | RuntimeException failed) {
      RARE.warn("round", "event=network_check_failed reason=\"{}\"", failed.toString());
    }
  }

  private static Optional<String> socketError() {
    try {
      SocketChannel.open().close();
      return Optional.empty();
    } catch (IOException failed) {
      return Optional.of(String.valueOf(failed.getMessage()));
    }
  }

  private void follow(Server server, Consumer<HostPort> advertise) throws IOException {
    address.refresh();
    HostPort next = address.current();
    if (!next.equals(listening)) {
      Runnable stopOld = stopListening;
      stopListening = server.listen(next);
      LOG.info("event=replication_moved from={} to={}", listening, next);
      listening = next;
      advertise.accept(next);
      // By then the peers know where to reconnect.
      var _ = thread.schedule(stopOld, 3 * ROUND.toMillis(), TimeUnit.MILLISECONDS);
    }
    gateway.setStorageHost(address.storageHost());
  }

  /** The result of the last round of probes. */
  public NetworkReport report() {
    return report.orElse(NetworkReport.getDefaultInstance());
  }

  private void publish(NetworkReport next) {
    NetworkReport before = report();
    if (!next.getMissingNetwork().isEmpty() && before.getMissingNetwork().isEmpty()) {
      LOG.warn(
          "event=no_storage_address network={} address={}", next.getMissingNetwork(), listening);
    }
    if (!next.getUnreachablePeersList().equals(before.getUnreachablePeersList())) {
      LOG.info("event=unreachable_peers peers={}", next.getUnreachablePeersList());
    }
    report = Optional.of(next);
  }

  @Override
  public Consumer<HeartbeatReply> sending(HeartbeatRequest.Builder request) {
    report.ifPresent(request::setNetwork);
    return _ -> {};
  }

  @Override
  public void close() {
    thread.shutdownNow();
    prober.close();
  }
}
