package io.ashlar.node.agent;

import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.control.v1.NodeAddress;
import io.ashlar.control.v1.NodesGrpc;
import io.ashlar.control.v1.Pool;
import io.ashlar.control.v1.RegisterReply;
import io.ashlar.control.v1.RegisterRequest;
import io.ashlar.control.v1.StoreAge;
import io.ashlar.control.v1.VolumesGrpc;
import io.ashlar.guard.ThreadFailures;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to one controller: registers there, and beats every second on a thread of its own,
 * so that a controller that does not answer delays no other.
 */
final class ControllerConnection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerConnection.class);
  private static final long CALL_SECONDS = 3;
  private static final long HEARTBEAT_MILLIS = 1_000;
  private static final long OVERDUE_MILLIS = 250;

  /** What a connection reports, and whom it tells; called on the connection's thread. */
  interface Reports extends HeartbeatListener {
    RegisterRequest registration();

    List<Pool> pools();

    StoreAge storeAge();

    void registered(RegisterReply reply);

    /**
     * @param peers this controller's complete list; the reply may hold only the changes
     */
    void answered(HeartbeatReply reply, List<NodeAddress> peers);

    void unanswered();
  }

  private final String address;
  private final Supplier<ManagedChannel> channels;
  private volatile ManagedChannel channel;
  private final Reports reports;
  private final ScheduledExecutorService heart =
      Executors.newSingleThreadScheduledExecutor(
          task -> Thread.ofPlatform().name("heartbeat").daemon().unstarted(task));
  private final KnownPeers peers = new KnownPeers();
  private boolean registered;
  private String registeredAddress = "";
  private boolean silent;

  /** It did not even say that it is not there. */
  private boolean mute;

  private volatile boolean answering;
  private volatile boolean awaitsHeartbeat;
  private volatile long overdueAtNanos;

  ControllerConnection(String address, Supplier<ManagedChannel> channels, Reports reports) {
    this.address = address;
    this.channels = channels;
    this.channel = channels.get();
    this.reports = reports;
  }

  ControllerConnection start() {
    var _ =
        heart.scheduleWithFixedDelay(
            ThreadFailures.repeatable(this::beat), 0, HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS);
    return this;
  }

  /** Whether it responded to the last request, and has its metadata store. */
  boolean isAnswering() {
    return answering;
  }

  /** A controller on a lost node shows here seconds before its heartbeat times out. */
  boolean isPrompt() {
    return answering && !(awaitsHeartbeat && System.nanoTime() - overdueAtNanos > 0);
  }

  /** A call got no answer: others are asked until this one answers again. */
  void suspect() {
    answering = false;
  }

  /** A beat outside of the rhythm; done when it was tried, cancelled when this is closed before. */
  Future<?> beatSoon() {
    try {
      return heart.submit(this::beat);
    } catch (RejectedExecutionException closed) {
      return CompletableFuture.completedFuture(null);
    }
  }

  private void beat() {
    if (mute) {
      // The address leads elsewhere by now, but TCP goes on asking one that is gone, for minutes.
      channel.enterIdle();
      mute = false;
    } else if (silent) {
      // By itself it would wait longer from time to time, up to two minutes.
      channel.resetConnectBackoff();
    }
    try {
      if (!registered
          || !registeredAddress.equals(reports.registration().getReplicationAddress())) {
        register();
      }
      HeartbeatRequest.Builder request =
          HeartbeatRequest.newBuilder()
              .setNodeId(reports.registration().getNodeId())
              .setInstance(reports.registration().getInstance())
              .addAllPools(reports.pools())
              .setClockMillis(System.currentTimeMillis())
              .setStoreAge(reports.storeAge());
      peers.addVersionTo(request);
      Consumer<HeartbeatReply> onReply = reports.sending(request);
      HeartbeatReply reply = heartbeat(request.build());
      registered = !reply.getRegister();
      answering = registered && !reply.getStoreUnavailable();
      silent = false;
      if (registered) {
        onReply.accept(reply);
      }
      reports.answered(reply, peers.update(reply));
    } catch (StatusRuntimeException e) {
      registered = false;
      answering = false;
      mute = e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED;
      if (!silent) {
        silent = true;
        LOG.warn(
            "event=controller_unreachable address={} code={} reason=\"{}\"",
            address,
            e.getStatus().getCode(),
            e.getStatus().getDescription());
      }
      if (e.getStatus().getCode() == Status.Code.UNAUTHENTICATED) {
        reports.certificateRefused();
        reopen();
      }
      reports.unanswered();
    } catch (RuntimeException e) {
      LOG.error("event=heartbeat_failed address={}", address, e);
    }
  }

  private HeartbeatReply heartbeat(HeartbeatRequest request) {
    overdueAtNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(OVERDUE_MILLIS);
    awaitsHeartbeat = true;
    try {
      return nodes().heartbeat(request);
    } finally {
      awaitsHeartbeat = false;
    }
  }

  /** A reconnecting channel would resume the TLS session of the revoked certificate. */
  private synchronized void reopen() {
    if (!heart.isShutdown()) {
      channel.shutdownNow();
      channel = channels.get();
    }
  }

  private void register() {
    RegisterRequest request =
        reports.registration().toBuilder().clearPools().addAllPools(reports.pools()).build();
    RegisterReply reply = nodes().register(request);
    registered = true;
    registeredAddress = request.getReplicationAddress();
    reports.registered(reply);
    if (!reply.hasClaimedPool()) {
      LOG.info("event=registered address={} cluster={}", address, reply.getClusterId());
    }
  }

  private NodesGrpc.NodesBlockingStub nodes() {
    return NodesGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
  }

  /** A stub for calls that answer to a listener. */
  VolumesGrpc.VolumesStub volumes() {
    return VolumesGrpc.newStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
  }

  VolumesGrpc.VolumesBlockingStub volumesBlocking() {
    return VolumesGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public synchronized void close() {
    answering = false;
    heart.shutdownNow().forEach(ControllerConnection::cancel);
    channel.shutdownNow();
  }

  /** Who waits for a beat that never begins would wait for ever. */
  private static void cancel(Runnable queued) {
    if (queued instanceof Future<?> beat) {
      beat.cancel(false);
    }
  }
}
