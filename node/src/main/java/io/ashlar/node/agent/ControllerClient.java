package io.ashlar.node.agent;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.control.HostPort;
import io.ashlar.control.v1.AdoptRequest;
import io.ashlar.control.v1.GetDataKeyReply;
import io.ashlar.control.v1.GetDataKeyRequest;
import io.ashlar.control.v1.GetShareRequest;
import io.ashlar.control.v1.GetVolumeRequest;
import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.control.v1.ListPeersRequest;
import io.ashlar.control.v1.NodeAddress;
import io.ashlar.control.v1.Pool;
import io.ashlar.control.v1.RecordFormatRequest;
import io.ashlar.control.v1.RecordKeyRequest;
import io.ashlar.control.v1.RegisterReply;
import io.ashlar.control.v1.RegisterRequest;
import io.ashlar.control.v1.ShareDirectoryGrpc;
import io.ashlar.control.v1.ShareView;
import io.ashlar.control.v1.StoreAge;
import io.ashlar.control.v1.VolumePeers;
import io.ashlar.control.v1.VolumeView;
import io.ashlar.control.v1.VolumesGrpc.VolumesBlockingStub;
import io.ashlar.model.VolumeId;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The controllers as this node sees them: it registers and beats with all of them, so that each
 * knows which nodes are alive, and lends a connection to one that answers. Every controller can
 * read and change records; whom one asks makes no difference. Blocking calls are for threads that
 * may wait, never for the data loop.
 */
public final class ControllerClient implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerClient.class);
  private static final long ASK_SECONDS = 3;
  private static final long PAUSE_MILLIS = 50;

  private final List<String> given;
  private final Function<String, ManagedChannel> channels;
  private final Reports reports;
  private final HeartbeatListener listener;
  private final CompletableFuture<String> clusterId = new CompletableFuture<>();
  private volatile Optional<AdoptRequest> claimedPool = Optional.empty();

  @GuardedBy("this")
  private final Map<String, ControllerConnection> connections = new TreeMap<>();

  /** Where controllers are: by the configuration, then by answers. */
  @GuardedBy("this")
  private int timesTold;

  @GuardedBy("this")
  private boolean closed;

  /** Asked first, for as long as it answers. */
  private volatile ControllerConnection favourite;

  /**
   * @param given addresses from the configuration: used until a controller tells where all of them
   *     are, and when none of those answers
   * @param channels opens a channel to an address
   * @param pools asked with every heartbeat
   * @param peers told with every heartbeat where the nodes listen, on a heartbeat's thread
   * @param ages told how old each controller's store is, and gives the highest age that was heard
   */
  public ControllerClient(
      List<String> given,
      Function<String, ManagedChannel> channels,
      RegisterRequest registration,
      Supplier<List<Pool>> pools,
      Consumer<List<NodeAddress>> peers,
      UnaryOperator<StoreAge> ages) {
    this(given, channels, registration, pools, peers, ages, HeartbeatListener.NONE);
  }

  /** The same, with a listener that takes part in every heartbeat. */
  public ControllerClient(
      List<String> given,
      Function<String, ManagedChannel> channels,
      RegisterRequest registration,
      Supplier<List<Pool>> pools,
      Consumer<List<NodeAddress>> peers,
      UnaryOperator<StoreAge> ages,
      HeartbeatListener listener) {
    this.listener = listener;
    this.given = List.copyOf(given);
    this.channels = channels;
    this.reports = new Reports(registration, pools, peers, ages);
  }

  private final class Reports implements ControllerConnection.Reports {
    private volatile RegisterRequest registration;
    private final Supplier<List<Pool>> pools;
    private final Consumer<List<NodeAddress>> peers;
    private final UnaryOperator<StoreAge> ages;

    Reports(
        RegisterRequest registration,
        Supplier<List<Pool>> pools,
        Consumer<List<NodeAddress>> peers,
        UnaryOperator<StoreAge> ages) {
      this.registration = registration;
      this.pools = pools;
      this.peers = peers;
      this.ages = ages;
    }

    @Override
    public RegisterRequest registration() {
      // A new metadata store must learn which cluster this process has labelled its disks with.
      RegisterRequest now = registration;
      return now.getClusterId().isEmpty() && clusterId.isDone()
          ? now.toBuilder().setClusterId(clusterId.join()).build()
          : now;
    }

    @Override
    public List<Pool> pools() {
      return pools.get();
    }

    @Override
    public StoreAge storeAge() {
      return ages.apply(StoreAge.getDefaultInstance());
    }

    @Override
    public void registered(RegisterReply reply) {
      if (reply.hasClaimedPool()) {
        claimedPool = Optional.of(reply.getClaimedPool());
      }

      clusterId.complete(reply.getClusterId());
    }

    @Override
    public Consumer<HeartbeatReply> sending(HeartbeatRequest.Builder request) {
      return listener.sending(request);
    }

    @Override
    public void certificateRefused() {
      listener.certificateRefused();
    }

    @Override
    public void answered(HeartbeatReply reply, List<NodeAddress> addresses) {
      var _ = ages.apply(reply.getStoreAge());
      if (reply.getStoreUnavailable()) {
        tryGiven(); // its list lacks the controllers that have started since
      } else {
        connectTo(reply.getControllersList());
      }
      // Also if unchanged: a lagging controller may have replaced an address with an old one.
      peers.accept(addresses);
    }

    @Override
    public void unanswered() {
      tryGiven();
    }
  }

  /** Registers a new replication address, with the next heartbeats. One thread only. */
  public void advertise(HostPort replication) {
    reports.registration =
        reports.registration().toBuilder().setReplicationAddress(replication.toString()).build();
  }

  /** Begins to register and to beat. */
  public void start() {
    connectTo(given);
  }

  /**
   * Keeps connections to these, and to the given ones while none of these answers. Called by every
   * beat that was answered; a silent one of them is left alone until the others say it is gone.
   */
  private synchronized void connectTo(List<String> told) {
    if (closed) {
      return;
    }
    Set<String> wanted = new LinkedHashSet<>(told.isEmpty() ? given : told);
    if (!reachesOne(wanted)) {
      wanted.addAll(given);
    }
    openSome(wanted);
    for (String address : List.copyOf(connections.keySet())) {
      if (!wanted.contains(address)) {
        connections.remove(address).close();
      }
    }
    if (favourite == null) {
      favourite = connections.values().iterator().next();
    }
  }

  /**
   * All at the start; nothing with the first answer, and then one with each: just after a start,
   * when volumes wait for their records, handshakes with controllers that nothing is asked of are
   * only in the way.
   */
  @GuardedBy("this")
  private void openSome(Set<String> wanted) {
    long most = timesTold == 0 ? wanted.size() : Math.min(timesTold - 1, 1);
    timesTold++;
    List<String> missing = new ArrayList<>(wanted);
    missing.removeAll(connections.keySet());
    for (String address : missing.subList(0, (int) Math.min(most, missing.size()))) {
      open(address);
    }
  }

  @GuardedBy("this")
  private void open(String address) {
    connections.computeIfAbsent(
        address,
        absent ->
            new ControllerConnection(address, () -> channels.apply(address), reports).start());
  }

  /** All that were told of may have been replaced. */
  private synchronized void tryGiven() {
    if (!closed && !reachesOne(connections.keySet())) {
      given.forEach(this::open);
    }
  }

  @GuardedBy("this")
  private boolean reachesOne(Set<String> addresses) {
    for (String address : addresses) {
      ControllerConnection connection = connections.get(address);
      if (connection != null && connection.isAnswering()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Reports at once, as when the pools have just been opened; blocks until everybody was tried, but
   * not for long for one that does not answer.
   */
  public void reportNow() {
    reportWithin(Duration.ofSeconds(ASK_SECONDS));
  }

  /** Like {@link #reportNow}, but waits at most this long. */
  public void reportWithin(Duration timeout) {
    List<Future<?>> beats = new ArrayList<>();
    synchronized (this) {
      connections.values().forEach(connection -> beats.add(connection.beatSoon()));
    }
    long endNanos = System.nanoTime() + timeout.toNanos();
    beats.forEach(beat -> await(beat, endNanos));
  }

  private static void await(Future<?> beat, long endNanos) {
    try {
      beat.get(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (CancellationException | TimeoutException gone) {
      LOG.debug("event=not_reported reason=\"{}\"", gone.toString());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException broken) {
      throw new IllegalStateException(broken.getCause());
    }
  }

  /** Id of the cluster, known from the first registration on. */
  public CompletableFuture<String> clusterId() {
    return clusterId;
  }

  /** The pool that this node inherits with its name; known together with the cluster's id. */
  public Optional<AdoptRequest> claimedPool() {
    return claimedPool;
  }

  /** Lets the controllers register the node. Call before any {@link #advertise}. */
  public void claimedPoolTaken() {
    reports.registration = reports.registration().toBuilder().clearAwaitsClaimedPool().build();
  }

  /** One that answers, else any; once this is closed, one that is closed too. */
  ControllerConnection connection() {
    ControllerConnection first = favourite;
    if (first.isPrompt()) {
      return first;
    }
    synchronized (this) {
      favourite =
          connections.values().stream()
              .max(
                  Comparator.comparing(ControllerConnection::isPrompt)
                      .thenComparing(ControllerConnection::isAnswering))
              .orElse(first);
      return favourite;
    }
  }

  /** Another one than this, if possible one that answers. */
  private synchronized ControllerConnection otherThan(ControllerConnection silent) {
    return connections.values().stream()
        .filter(connection -> connection != silent)
        .max(Comparator.comparing(ControllerConnection::isAnswering))
        .orElse(silent);
  }

  /**
   * Reads a volume's record; blocks.
   *
   * @throws StatusRuntimeException as the controller or the connection says
   */
  public VolumeView volume(String volumeId) {
    GetVolumeRequest request = question(volumeId);
    return call(stub -> stub.get(request));
  }

  /** Asks for a volume's record, of a store that is not younger than what this node has heard. */
  GetVolumeRequest question(String volumeId) {
    return GetVolumeRequest.newBuilder()
        .setVolumeId(volumeId)
        .setStoreAge(reports.storeAge())
        .build();
  }

  /** Notes a step of formatting durably; blocks. */
  public VolumeView recordFormat(RecordFormatRequest request) {
    return call(stub -> stub.recordFormat(request));
  }

  public VolumeView recordKey(RecordKeyRequest request) {
    return call(stub -> stub.recordKey(request));
  }

  /** Blocks. */
  public GetDataKeyReply dataKey(GetDataKeyRequest request) {
    return call(stub -> stub.getDataKey(request));
  }

  /** Blocks. */
  public ShareView share(VolumeId volume) {
    GetShareRequest request = GetShareRequest.newBuilder().setVolumeId(volume.value()).build();
    return call(stub ->
        ShareDirectoryGrpc.newBlockingStub(stub.getChannel())
            .withDeadline(stub.getCallOptions().getDeadline())
            .get(request));
  }

  /** Blocks for less than a coordinator waits for a replica. Empty if no controller responds. */
  public Optional<VolumePeers> peers(ListPeersRequest request) {
    try {
      return Optional.of(
          connection()
              .volumesBlocking()
              .withDeadlineAfter(1, TimeUnit.SECONDS)
              .listPeers(request.toBuilder().setStoreAge(reports.storeAge()).build()));
    } catch (StatusRuntimeException failed) {
      LOG.debug("event=peers_not_listed reason=\"{}\"", failed.getMessage());
      return Optional.empty();
    }
  }

  /** What may be asked twice is asked of one after the other, until one answers. */
  private <T> T call(Function<VolumesBlockingStub, T> question) {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(ASK_SECONDS);
    ControllerConnection asked = connection();
    while (true) {
      try {
        return question.apply(asked.volumesBlocking());
      } catch (StatusRuntimeException failed) {
        if (!isSilence(failed.getStatus()) || System.nanoTime() > endNanos) {
          throw explained(failed);
        }
        asked.suspect();
        pause(failed);
        asked = otherThan(asked);
      }
    }
  }

  /** A transport error has a cause, and would otherwise read "io exception" in a pod's events. */
  static StatusRuntimeException explained(StatusRuntimeException failed) {
    Status status = failed.getStatus();
    if (!isSilence(status) || status.getCause() == null) {
      return failed;
    }
    return status
        .withDescription("no Ashlar controller responds: " + status.getCause().getMessage())
        .asRuntimeException();
  }

  private static void pause(StatusRuntimeException failed) {
    try {
      Thread.sleep(PAUSE_MILLIS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw failed;
    }
  }

  /** Whether nobody answered, rather than somebody refused. */
  public static boolean isSilence(Status status) {
    return status.getCode() == Status.Code.UNAVAILABLE
        || status.getCode() == Status.Code.DEADLINE_EXCEEDED;
  }

  @Override
  public synchronized void close() {
    closed = true;
    connections.values().forEach(ControllerConnection::close);
    connections.clear();
  }
}
