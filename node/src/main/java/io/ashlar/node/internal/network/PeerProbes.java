package io.ashlar.node.internal.network;

import io.ashlar.control.HostPort;
import io.ashlar.control.v1.NetworkReport;
import io.ashlar.control.v1.NodeAddress;
import io.ashlar.model.NodeId;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Finds the peers whose replication port accepts no connection. A round tries a few peers in turn
 * and those that have failed, so a healthy cluster costs each node the same whatever its size.
 * Confined to one thread.
 */
final class PeerProbes {
  static final int PEERS_PER_ROUND = 4;

  /** Outlasts a restart of the peer's daemon, and the time in which a dead one counts as alive. */
  static final int FAILURES_TO_REPORT = 4;

  private static final int FAILING_MAX = 256;
  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(1500);

  /** Connects to all addresses at once, and returns those that accepted. */
  @FunctionalInterface
  interface Dialer {
    Set<String> accepting(Set<String> addresses) throws IOException;
  }

  private final NodeId self;
  private final Dialer dialer;
  private final Map<NodeAddress, Integer> failures = new HashMap<>();

  /**
   * The rotation continues after this node. Each starts behind itself, which spreads the probes.
   */
  private String last;

  PeerProbes(NodeId self, Dialer dialer) {
    this.self = self;
    this.dialer = dialer;
    this.last = self.value();
  }

  NetworkReport.Builder round(List<NodeAddress> nodes) throws IOException {
    failures.keySet().retainAll(new HashSet<>(nodes)); // a peer with a new address starts afresh
    List<NodeAddress> probed = new ArrayList<>(next(nodes));
    probed.addAll(failures.keySet());
    Set<String> accepting =
        dialer.accepting(
            probed.stream().map(NodeAddress::getReplicationAddress).collect(Collectors.toSet()));
    for (NodeAddress peer : probed) {
      if (accepting.contains(peer.getReplicationAddress())) {
        failures.remove(peer);
      } else if (failures.size() < FAILING_MAX || failures.containsKey(peer)) {
        failures.merge(peer, 1, (count, _) -> Math.min(count + 1, FAILURES_TO_REPORT));
      }
    }
    return NetworkReport.newBuilder()
        .setReachesPeer(!accepting.isEmpty())
        .addAllUnreachablePeers(
            failures.entrySet().stream()
                .filter(it -> it.getValue() == FAILURES_TO_REPORT)
                .map(it -> it.getKey().getNodeId())
                .sorted()
                .toList());
  }

  private List<NodeAddress> next(List<NodeAddress> nodes) {
    List<NodeAddress> next =
        nodes.stream()
            .filter(it -> !it.getNodeId().equals(self.value()) && !failures.containsKey(it))
            .sorted(
                Comparator.comparing((NodeAddress it) -> it.getNodeId().compareTo(last) <= 0)
                    .thenComparing(NodeAddress::getNodeId))
            .limit(PEERS_PER_ROUND)
            .toList();
    if (!next.isEmpty()) {
      last = next.getLast().getNodeId();
    }
    return next;
  }

  /** The {@link Dialer} over TCP. It sends nothing, so the peer logs nothing. */
  static Set<String> connect(Set<String> addresses) throws IOException {
    Set<String> accepting = new HashSet<>();
    List<SocketChannel> sockets = new ArrayList<>();
    try (Selector selector = Selector.open()) {
      int pending = 0;
      for (String address : addresses) {
        SocketChannel socket = SocketChannel.open();
        sockets.add(socket);
        socket.configureBlocking(false);
        try {
          if (socket.connect(HostPort.parse(address).address())) {
            accepting.add(address);
          } else {
            socket.register(selector, SelectionKey.OP_CONNECT, address);
            pending++;
          }
        } catch (IOException | IllegalArgumentException noRoute) {
          socket.close();
        }
      }
      long endNanos = System.nanoTime() + CONNECT_TIMEOUT.toNanos();
      while (pending > 0
          && endNanos - System.nanoTime() > 0
          && !Thread.currentThread().isInterrupted()) {
        long millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime()));
        pending -= selector.select(key -> finish(key, accepting), millis);
      }
      selector.selectNow(key -> finish(key, accepting)); // in case this thread was starved
    } finally {
      for (SocketChannel socket : sockets) {
        socket.close();
      }
    }
    return accepting;
  }

  private static void finish(SelectionKey key, Set<String> accepting) {
    key.cancel();
    if (isConnected((SocketChannel) key.channel())) {
      accepting.add((String) key.attachment());
    }
  }

  private static boolean isConnected(SocketChannel socket) {
    try {
      return socket.finishConnect();
    } catch (IOException refused) {
      return false;
    }
  }
}
