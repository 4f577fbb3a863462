package io.ashlar.cli.preflight;

import static io.ashlar.model.Invariants.require;

import io.ashlar.network.LocalAddress;
import io.ashlar.network.NetworkSelector;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Tests the network between machines that all run this at about the same time. Each listens, and
 * exchanges a greeting and then full-sized segments with every other. If only the greeting gets
 * through, something on the path has a lower MTU than the interfaces and drops packets silently.
 */
public final class NetworkChecks {
  static final String ADDRESS = "storage-network";
  static final String REACHABILITY = "network";
  static final long GREETING = 0x4153484c41525046L;

  /** Several segments at any MTU. */
  private static final int BULK_BYTES = 128 << 10;

  private static final int CONNECT_MILLIS = 2000;
  private static final Duration RETRY = Duration.ofMillis(500);

  private enum Outcome {
    UNREACHABLE,
    DROPS_LARGE_PACKETS,
    OK
  }

  private record Probe(Peer peer, Outcome outcome, int mtu, String reason) {}

  private final Peer self;
  private final int mtu;
  private final List<Peer> others;
  private final int readMillis;
  private final Set<String> visitors = ConcurrentHashMap.newKeySet();

  NetworkChecks(Peer self, int mtu, List<Peer> others, Duration readTimeout) {
    this.self = self;
    this.mtu = mtu;
    this.others = others;
    this.readMillis = (int) readTimeout.toMillis();
  }

  /** The address that the node daemon would select. The detail starts with it. */
  public static Check address(NetworkSelector selector) {
    Optional<LocalAddress> found = selector.matches(localAddresses(), false).stream().findFirst();
    return Check.required(
        HostChecks.HOST,
        ADDRESS,
        found.isPresent(),
        found
            .map(it -> "%s on %s, MTU %d".formatted(it.host(), it.device(), it.mtu()))
            .orElse("no address matches " + selector),
        "Give the machine an address in the storage network, or correct --storage-network.");
  }

  /**
   * @param peers this machine and the others
   * @param wait for the others to start
   */
  public static List<Check> between(List<String> peers, Duration wait) throws InterruptedException {
    List<Peer> all = peers.stream().map(Peer::parse).toList();
    require(
        all.stream().map(Peer::key).distinct().count() == all.size(),
        "--peers names an address twice");
    List<LocalAddress> local = localAddresses();
    Map<Peer, Integer> own = new HashMap<>();
    for (Peer peer : all) {
      local.stream()
          .filter(it -> it.address().equals(peer.address().getAddress()))
          .forEach(it -> own.put(peer, it.mtu()));
    }
    require(
        own.size() == 1 && all.size() > 1,
        "--peers: want one address of this machine and at least one other, but %s of %s are this"
            + " machine's",
        own.size(),
        all.size());
    Peer self = own.keySet().iterator().next();
    return new NetworkChecks(
            self,
            own.get(self),
            all.stream().filter(it -> !it.equals(self)).toList(),
            Duration.ofSeconds(10))
        .run(wait);
  }

  private static List<LocalAddress> localAddresses() {
    try {
      return LocalAddress.all();
    } catch (IOException failed) {
      throw new UncheckedIOException("cannot list the network interfaces", failed);
    }
  }

  List<Check> run(Duration wait) throws InterruptedException {
    long endNanos = System.nanoTime() + wait.toNanos();
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    try (ServerSocket listener = new ServerSocket()) {
      listener.setReuseAddress(true);
      listener.bind(self.address());
      threads.execute(() -> serve(listener, threads));
      List<Probe> probes =
          threads
              .invokeAll(
                  others.stream()
                      .<Callable<Probe>>map(peer -> () -> probe(peer, endNanos))
                      .toList())
              .stream()
              .map(Future::resultNow)
              .toList();
      // The others' checks need this listener.
      while (!others.stream().map(Peer::key).allMatch(visitors::contains)
          && System.nanoTime() - endNanos < 0) {
        Thread.sleep(RETRY.dividedBy(10));
      }
      return report(probes);
    } catch (IOException failed) {
      return List.of(
          Check.required(
              HostChecks.HOST,
              REACHABILITY,
              false,
              "cannot listen on port %d of %s: %s"
                  .formatted(self.address().getPort(), self.name(), failed.getMessage()),
              "If Ashlar runs on that address, give every peer another port, as in"
                  + " 10.20.0.1:7438."));
    } finally {
      threads.shutdownNow();
    }
  }

  private void serve(ServerSocket listener, ExecutorService threads) {
    while (!listener.isClosed()) {
      try {
        Socket socket = listener.accept();
        threads.execute(() -> respond(socket).ifPresent(visitors::add));
      } catch (IOException | RejectedExecutionException ended) {
        return;
      }
    }
  }

  /** Returns the visitor, whether its test passed or not. */
  private Optional<String> respond(Socket socket) {
    Optional<String> visitor = Optional.empty();
    try (socket) {
      socket.setSoTimeout(readMillis);
      DataInputStream in = new DataInputStream(socket.getInputStream());
      if (in.readLong() == GREETING) {
        visitor = Optional.of(in.readUTF());
        socket
            .getOutputStream()
            .write(
                ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                    .putLong(GREETING)
                    .putInt(mtu)
                    .array());
        socket.getOutputStream().write(in.readNBytes(BULK_BYTES));
        var _ = in.read(); // until the visitor has it all
      }
      return visitor;
    } catch (IOException failed) {
      return visitor;
    }
  }

  private Probe probe(Peer peer, long endNanos) throws InterruptedException {
    while (true) {
      try (Socket socket = new Socket()) {
        socket.connect(peer.address(), CONNECT_MILLIS);
        socket.setSoTimeout(readMillis);
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        out.writeLong(GREETING);
        out.writeUTF(self.key());
        if (in.readLong() != GREETING) {
          throw new IOException("another program listens there");
        }
        int peerMtu = in.readInt();
        return new Probe(
            peer, echoes(socket) ? Outcome.OK : Outcome.DROPS_LARGE_PACKETS, peerMtu, "");
      } catch (IOException failed) {
        if (System.nanoTime() - endNanos >= 0) {
          return new Probe(
              peer,
              Outcome.UNREACHABLE,
              0,
              Objects.requireNonNullElse(failed.getMessage(), "connection closed"));
        }
        Thread.sleep(RETRY);
      }
    }
  }

  private static boolean echoes(Socket socket) {
    // A write has no timeout, but ends when the socket is closed.
    var _ =
        CompletableFuture.runAsync(
            () -> {
              try {
                socket.getOutputStream().write(new byte[BULK_BYTES]);
              } catch (IOException failed) {
                throw new UncheckedIOException(failed);
              }
            },
            Thread::startVirtualThread);
    try {
      return socket.getInputStream().readNBytes(BULK_BYTES).length == BULK_BYTES;
    } catch (IOException stalled) {
      return false;
    }
  }

  private List<Check> report(List<Probe> probes) {
    String unreachable =
        list(
            probes,
            it -> it.outcome == Outcome.UNREACHABLE,
            it ->
                "%s port %d (%s)"
                    .formatted(it.peer.name(), it.peer.address().getPort(), it.reason));
    Check reachability =
        Check.required(
            HostChecks.HOST,
            REACHABILITY,
            unreachable.isEmpty(),
            unreachable.isEmpty()
                ? "reaches " + list(probes, _ -> true, it -> it.peer.name())
                : "cannot reach " + unreachable,
            "Allow that TCP port between the nodes, and check links and routes. The check must also"
                + " be running on the peer.");
    return probes.stream().allMatch(it -> it.outcome == Outcome.UNREACHABLE)
        ? List.of(reachability)
        : List.of(reachability, mtu(probes));
  }

  private Check mtu(List<Probe> probes) {
    String dropping =
        list(probes, it -> it.outcome == Outcome.DROPS_LARGE_PACKETS, it -> it.peer.name());
    if (!dropping.isEmpty()) {
      return Check.required(
          HostChecks.HOST,
          "mtu",
          false,
          "%d here, but large packets to or from %s are lost".formatted(mtu, dropping),
          "Raise the MTU of the switches and routers between the nodes, or lower that of the nodes'"
              + " interfaces.");
    }
    String differing =
        list(
            probes,
            it -> it.outcome == Outcome.OK && it.mtu != mtu,
            it -> it.mtu + " on " + it.peer.name());
    return Check.advised(
        HostChecks.HOST,
        "mtu",
        differing.isEmpty(),
        differing.isEmpty() ? mtu + "; large packets arrive" : mtu + " here, but " + differing,
        "Give all nodes the same MTU. TCP uses the lower one of each pair.");
  }

  private static String list(
      List<Probe> probes, Predicate<Probe> which, Function<Probe, String> text) {
    return probes.stream().filter(which).map(text).collect(Collectors.joining(", "));
  }
}
