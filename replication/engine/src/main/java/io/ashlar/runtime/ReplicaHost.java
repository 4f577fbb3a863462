package io.ashlar.runtime;

import static io.ashlar.model.Invariants.check;

import io.ashlar.budget.BulkBudget;
import io.ashlar.env.Link;
import io.ashlar.env.Timers;
import io.ashlar.model.CloneLink;
import io.ashlar.model.CloneSource;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Snapshot;
import io.ashlar.model.View;
import io.ashlar.model.VolumeId;
import io.ashlar.protocol.ReplicaEffects;
import io.ashlar.protocol.ReplicaSession;
import io.ashlar.protocol.ResyncBudget;
import io.ashlar.protocol.machine.ReplicaMachine;
import io.ashlar.quarantine.Culprit;
import io.ashlar.runtime.ClonedStore.SourceState;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.StoreEngine;
import io.ashlar.wire.Forwarded;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Hello;
import io.ashlar.wire.Message.PullHello;
import io.ashlar.wire.Message.Refused;
import io.ashlar.wire.Message.Seal;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Hosts the replicas of one pool, one machine each, and routes incoming links to them or to the
 * node's other pools. The pool's store loop only, unless a method says otherwise.
 */
public final class ReplicaHost {
  private static final String QUARANTINED = "the replica is quarantined";

  private final NodePorts ports;
  private final StoreEngine engine;
  private final long startId;
  private final ResyncBudget resyncBudget;
  private final Map<VolumeId, ReplicaMachine> machines = new TreeMap<>();
  private final Map<VolumeId, ReplicaStore> stores = new TreeMap<>();
  private final PoolClones clones;
  private final VolumeSequencer changes = new VolumeSequencer();

  /** For other threads. Brought up to date at every tick. */
  private final Map<VolumeId, ReplicaMeta> published = new ConcurrentHashMap<>();

  /** The hosts of all pools of the node, this one included. */
  private final List<ReplicaHost> hosts;

  private final ForwardingServers forwarding;

  /** Shared by the node's hosts. */
  private final AtomicBoolean nodeStopping;

  private Predicate<VolumeId> quarantined = _ -> false;
  private boolean stopped;

  /** For other threads. That of the replica which was opened last. */
  private volatile BulkBudget bulkBudget = BulkBudget.NONE;

  public ReplicaHost(NodePorts ports, StoreEngine engine) {
    this(ports, engine, new CopyOnWriteArrayList<>());
    hosts.add(this);
  }

  /**
   * A host without a pool, which only routes links to its siblings, so that pools can start in any
   * order. It must not be started.
   */
  public static ReplicaHost router(NodePorts ports) {
    return new ReplicaHost(ports, null);
  }

  /** A host for another pool of this node, on the loop of these ports. Any thread. */
  public ReplicaHost sibling(NodePorts itsPorts, StoreEngine itsEngine) {
    ReplicaHost sibling = new ReplicaHost(itsPorts, itsEngine, hosts);
    hosts.add(sibling);
    return sibling;
  }

  private ReplicaHost(NodePorts ports, StoreEngine engine, List<ReplicaHost> hosts) {
    this.hosts = hosts;
    this.forwarding = hosts.isEmpty() ? new ForwardingServers() : hosts.getFirst().forwarding;
    this.nodeStopping = hosts.isEmpty() ? new AtomicBoolean() : hosts.getFirst().nodeStopping;
    this.ports = ports;
    this.engine = engine;
    this.clones = new PoolClones(ports, machines, stores, volume -> quarantined.test(volume));
    this.startId = ports.rng().nextLong() | 1;
    this.resyncBudget = new ResyncBudget(ports.timing(), ports.clock());
  }

  /**
   * The machines of these replicas never start, and no request changes or deletes them. They stay
   * listed, and keep the snapshots that they read as clones. Call before {@link #start}.
   */
  public void quarantine(Predicate<VolumeId> volumes) {
    quarantined = volumes;
  }

  /** Whether the replica is quarantined, or is a clone that reads one which is. */
  public boolean isQuarantined(VolumeId volume) {
    return quarantined.test(volume) || clones.readsQuarantined(volume);
  }

  private void forEachRunning(Consumer<ReplicaMachine> action) {
    machines.forEach((volume, machine) -> {
      if (!quarantined.test(volume)) {
        Culprit.replica(volume).run(() -> action.accept(machine));
      }
    });
  }

  /** Starts a machine for every replica that is on the disk, and the ticking. */
  public void start() {
    engine.listen(volume ->
        Culprit.replica(volume).run(() -> replica(volume).ifPresent(ReplicaMachine::partLost)));
    for (ReplicaStore store : engine.replicas()) {
      Culprit.replica(store.meta().volume()).run(() -> add(store, 0));
    }
    tick();
  }

  private void add(ReplicaStore own, long hydrationDelayNanos) {
    if (own.meta().source().isEmpty()) {
      var _ = machine(own);
    } else {
      clones.add(own, hydrationDelayNanos, quarantined.test(own.meta().volume()), this::machine);
    }
  }

  private ReplicaMachine machine(ReplicaStore store) {
    Culprit culprit = Culprit.replica(store.meta().volume());
    ReplicaMachine machine =
        new ReplicaMachine(
            ports.cluster(),
            new BlamedStore(store, culprit),
            new Effects(culprit),
            ports.timing(),
            startId,
            ports.bootId(),
            resyncBudget);
    stores.put(store.meta().volume(), store);
    if (store.bulkBudget().cachedExtents() > 0) {
      bulkBudget = store.bulkBudget();
    }
    machines.put(store.meta().volume(), machine);
    publish(machine);
    if (!quarantined.test(store.meta().volume())) {
      machine.start(ports.clock().nanos());
    }
    return machine;
  }

  @SuppressWarnings("ReferenceEquality")
  private void publish(ReplicaMachine machine) {
    ReplicaMeta meta = machine.meta();
    if (published.get(meta.volume()) != meta) {
      published.put(meta.volume(), meta);
    }
  }

  /** The metadata of the volume's replica here, as of the last tick. Any thread. */
  public Optional<ReplicaMeta> published(VolumeId volume) {
    return Optional.ofNullable(published.get(volume));
  }

  /** The memory for a bulk read of the volume's replica in any pool of this node. Any thread. */
  BulkBudget bulkBudget(VolumeId volume) {
    return hosts.stream()
        .filter(it -> it.published.containsKey(volume))
        .map(it -> it.bulkBudget)
        .findFirst()
        .orElse(BulkBudget.NONE);
  }

  /** Any thread. */
  public Set<VolumeId> volumes() {
    return Collections.unmodifiableSet(published.keySet());
  }

  /** Any thread. */
  public NodePorts ports() {
    return ports;
  }

  private void tick() {
    if (!stopped) {
      long now = ports.clock().nanos();
      forEachRunning(machine -> machine.tick(now));
      machines.values().forEach(this::publish);
      resyncBudget.tick();
      clones.tick(now);
      ports.timers().after(ports.timing().tick() * 4, this::tick);
    }
  }

  public Collection<ReplicaMachine> all() {
    return machines.values();
  }

  public Optional<ReplicaMachine> replica(VolumeId volume) {
    return Optional.ofNullable(machines.get(volume));
  }

  /** What the volume's copy here holds, wherever it lies. */
  public Optional<ReplicaStore> store(VolumeId volume) {
    return Optional.ofNullable(stores.get(volume));
  }

  public ResyncBudget resyncBudget() {
    return resyncBudget;
  }

  public StoreEngine engine() {
    return engine;
  }

  // ---- what the controller asks

  /** Makes an empty replica; done already if this incarnation is here. */
  public void create(ReplicaMeta meta, Consumer<Optional<String>> done) {
    create(meta, 0, done);
  }

  /** A full clone starts to copy its source after this delay at the latest. */
  public void create(ReplicaMeta meta, long hydrationDelayNanos, Consumer<Optional<String>> done) {
    change(meta.volume(), done, end -> make(meta, hydrationDelayNanos, end));
  }

  private void change(
      VolumeId volume, Consumer<Optional<String>> done, Consumer<Consumer<Optional<String>>> work) {
    checkLoop();
    if (quarantined.test(volume)) {
      done.accept(Optional.of(QUARANTINED));
    } else {
      changes.begin(
          volume, Culprit.replica(volume).task(() -> work.accept(endOfTurn(volume, done))));
    }
  }

  /** Whether the volume's replica is a clone that has not begun to copy its source. */
  public boolean isHydrationDeferred(VolumeId volume) {
    return clones.isDeferred(volume);
  }

  /**
   * The volume's snapshots that clones in this pool still read, other than the wanted ones. Full
   * clones among them start to hydrate. The controller overlooks a clone whose record was lost.
   */
  public List<Snapshot> retainForClones(VolumeId volume, List<Snapshot> wanted) {
    checkLoop();
    return clones.retain(volume, wanted).stream().map(CloneSource::snapshot).toList();
  }

  /** Ends a deferral, or flattens a linked clone. */
  public void startHydration(VolumeId volume) {
    checkLoop();
    clones.startHydration(volume);
  }

  private Consumer<Optional<String>> endOfTurn(VolumeId volume, Consumer<Optional<String>> done) {
    return problem -> {
      done.accept(problem);
      changes.ended(volume);
    };
  }

  private void make(ReplicaMeta meta, long hydrationDelayNanos, Consumer<Optional<String>> done) {
    Optional<? extends ReplicaStore> there = engine.replica(meta.volume());
    if (there.isPresent()) {
      if (there.get().meta().incarnation() == meta.incarnation()) {
        // The volume may have grown while this was being made, when nobody could be told.
        resize(meta.volume(), meta.sizeBytes(), done);
      } else {
        done.accept(Optional.of("another incarnation of a replica of this volume is here"));
      }
      return;
    }
    if (meta.source().filter(it -> !clones.canClone(it)).isPresent()) {
      done.accept(Optional.of("no whole copy of " + meta.source().get() + " is here"));
      return;
    }
    engine.create(
        meta,
        result -> {
          if (result != ReplicaStore.Result.OK) {
            done.accept(Optional.of("the disk failed"));
            return;
          }
          if (!machines.containsKey(meta.volume())) {
            ReplicaStore created = engine.replica(meta.volume()).orElseThrow();
            Culprit.replica(meta.volume()).run(() -> add(created, hydrationDelayNanos));
          }
          done.accept(Optional.empty());
        });
  }

  /** Deletes a replica if it is this incarnation; another one is left alone. */
  public void delete(VolumeId volume, long incarnation, Consumer<Optional<String>> done) {
    change(volume, done, end -> remove(volume, incarnation, end));
  }

  private void remove(VolumeId volume, long incarnation, Consumer<Optional<String>> done) {
    Optional<? extends ReplicaStore> there = engine.replica(volume);
    if (there.isEmpty() || there.get().meta().incarnation() != incarnation) {
      done.accept(Optional.empty());
      return;
    }
    stores.remove(volume);
    published.remove(volume);
    clones.remove(volume);
    ReplicaMachine machine = machines.remove(volume);
    if (machine != null) {
      machine.shutDown("deleted");
    }
    engine.delete(volume, result -> done.accept(problem(result)));
  }

  /**
   * Asks a replica to promise an epoch to nobody; the answer is Sealed, Pending, Fenced or Refused.
   */
  public void fence(
      VolumeId volume, long replica, long incarnation, View view, Consumer<Message> answer) {
    checkLoop();
    ReplicaMachine machine = machines.get(volume);
    boolean here =
        machine != null
            && machine.meta().replica() == replica
            && machine.meta().incarnation() == incarnation;
    if (here && quarantined.test(volume)) {
      answer.accept(new Refused(1, QUARANTINED));
    } else if (here) {
      Seal seal = new Seal(1, view.epoch(), view, Optional.empty(), false);
      Culprit.replica(volume).run(() -> machine.fence(seal, ports.clock().nanos(), answer));
    } else {
      answer.accept(new Refused(1, "the replica is not here"));
    }
  }

  /** Tells a replica the volume's new size; never smaller. */
  public void resize(VolumeId volume, long sizeBytes, Consumer<Optional<String>> done) {
    checkLoop();
    ReplicaMachine machine = machines.get(volume);
    if (machine == null) {
      done.accept(Optional.empty());
    } else if (quarantined.test(volume)) {
      done.accept(Optional.of(QUARANTINED));
    } else {
      Culprit.replica(volume)
          .run(() -> machine.resize(sizeBytes, result -> done.accept(problem(result))));
    }
  }

  private static Optional<String> problem(ReplicaStore.Result result) {
    return result == ReplicaStore.Result.OK ? Optional.empty() : Optional.of("the disk failed");
  }

  // ---- links

  /** A handler for one link that comes in; its first message says which replica it is for. */
  public Link.Handler<Message> incoming() {
    return new Incoming();
  }

  /** The same for a link that lives on {@code loop}, and for all pools; called there. */
  public Link.Handler<Message> incoming(Timers loop) {
    return new RoutedLink(first ->
        first instanceof Forwarded.Open open
            ? forwarded(open.volume(), loop)
            : hostFor(first).incomingHere(loop));
  }

  /** The node's coordinators that accept other nodes' requests. Any thread. */
  public ForwardingServers forwarding() {
    return forwarding;
  }

  private Link.Handler<Message> forwarded(VolumeId volume, Timers loop) {
    return forwarding
        .find(volume)
        .map(server ->
            loop.equals(server.loop())
                ? server.accept()
                : new CrossLoopLink(loop, server.loop(), server.accept()))
        .orElseGet(ForwardingServers::refusing);
  }

  private Link.Handler<Message> incomingHere(Timers loop) {
    return loop.equals(ports.timers())
        ? incoming()
        : new CrossLoopLink(loop, ports.timers(), incoming());
  }

  /** This host refuses a link that no pool has the replica for. Any thread. */
  private ReplicaHost hostFor(Message first) {
    return switch (first) {
      case Hello hello -> hostOf(hello.volume(), hello.replica());
      case PullHello hello -> hostOf(hello.volume(), hello.replica());
      default -> this;
    };
  }

  private ReplicaHost hostOf(VolumeId volume, long replica) {
    return hosts.stream()
        .filter(host -> host.published(volume).filter(it -> it.replica() == replica).isPresent())
        .findFirst()
        .orElse(this);
  }

  private void checkLoop() {
    check(ports.timers().inLoop(), "Replicas used outside the store loop");
  }

  /** Connects a coordinator or a target of this node with a replica of this node. */
  void connectLocally(Link.Handler<Message> handler) {
    LocalLink.connect(ports.timers(), handler, incoming());
  }

  /** Opens a link to a node, which may be this one. Called on the loop of {@code from}. */
  void connect(NodePorts from, NodeId node, Link.Handler<Message> handler) {
    if (node.equals(ports.node())) {
      LocalLink.connect(from.timers(), handler, incoming(from.timers()));
    } else {
      from.connector().connect(node, handler);
    }
  }

  private final class Incoming implements Link.Handler<Message> {
    private ReplicaMachine machine;
    private ReplicaSession session;
    private Culprit culprit;

    @Override
    public void opened(Link<Message> link) {}

    @Override
    public void received(Link<Message> link, Message message) {
      checkLoop();
      if (stopped) {
        message.discard();
      } else if (session != null) {
        try {
          machine.received(session, message, ports.clock().nanos());
        } catch (RuntimeException | Error failure) {
          culprit.blame(failure);
          throw failure;
        }
      } else {
        first(link, message);
      }
    }

    private void first(Link<Message> link, Message message) {
      if (message instanceof Hello hello && hello.features() != 0) {
        refuse(link, message, "features %x are not known here".formatted(hello.features()));
        return;
      }
      Optional<VolumeId> volume =
          switch (message) {
            case Hello hello -> Optional.of(hello.volume());
            case PullHello hello -> Optional.of(hello.volume());
            default -> Optional.empty();
          };
      machine = volume.map(machines::get).orElse(null);
      if (machine == null) {
        String reason =
            volume
                .map(it -> "no replica of volume " + it + " is here")
                .orElse("a connection starts with a hello");
        refuse(link, message, reason);
        return;
      }
      if (quarantined.test(volume.orElseThrow())) {
        refuse(link, message, QUARANTINED);
        return;
      }
      if (clones.awaitsSource(volume.orElseThrow())) {
        refuse(link, message, "the clone waits for its source's replica on this node");
        return;
      }
      culprit = Culprit.replica(volume.orElseThrow());
      session = culprit.get(() -> machine.accept(link, message)).orElse(null);
    }

    private static void refuse(Link<Message> link, Message message, String reason) {
      message.discard();
      link.send(new Refused(message.request(), reason));
      link.close();
    }

    @Override
    public void closed(Link<Message> link, String reason) {
      checkLoop();
      if (session != null) {
        culprit.run(() -> machine.closed(session));
      }
    }
  }

  private final class Effects implements ReplicaEffects {
    private final Culprit culprit;

    Effects(Culprit culprit) {
      this.culprit = culprit;
    }

    @Override
    public long nanos() {
      return ports.clock().nanos();
    }

    @Override
    public boolean hasSource(CloneSource source) {
      return clones.state(source) != SourceState.GONE;
    }

    @Override
    public Map<Snapshot, Boolean> sharedSnapshots(VolumeId volume) {
      return clones.sharedSnapshots(volume);
    }

    @Override
    public boolean sharesOtherSnapshots(VolumeId volume, List<Snapshot> wanted) {
      return clones.retain(volume, wanted).stream().anyMatch(it -> it.link() != CloneLink.NONE);
    }

    @Override
    public List<Snapshot> snapshotsToKeep(VolumeId volume, List<Snapshot> wanted) {
      List<Snapshot> retained = retainForClones(volume, wanted);
      return retained.isEmpty()
          ? wanted
          : Stream.concat(wanted.stream(), retained.stream())
              .distinct()
              .sorted(Comparator.comparingInt(Snapshot::number))
              .toList();
    }

    @Override
    public void connect(Message.Source source, Link.Handler<Message> handler) {
      ReplicaHost.this.connect(ports, new NodeId(source.node()), culprit.handler(handler));
    }

    @Override
    public void log(VolumeId volume, String event) {
      ports.log().accept(volume, event);
    }
  }

  /**
   * From now on this node's coordinators wait out the timeout of a peer that stops, so that a
   * shutdown of the whole cluster evicts no replica. Any thread.
   */
  public void prepareNodeStop() {
    nodeStopping.set(true);
  }

  boolean isNodeStopping() {
    return nodeStopping.get();
  }

  /** The process stops: links end, and no new one is served. */
  public void stop() {
    stopped = true;
    clones.stop();
    forEachRunning(ReplicaMachine::announceStop);
    forEachRunning(machine -> machine.shutDown("the node stops"));
  }

  /**
   * After {@link #stop}, if there is time for it: every replica is synced and marked as such. The
   * store is closed by its owner, afterwards.
   *
   * @param done never runs if a disk does not answer
   */
  public void park(Runnable done) {
    int[] left = {1};
    Runnable parked =
        () -> {
          if (--left[0] == 0) {
            done.run();
          }
        };
    forEachRunning(machine -> {
      left[0]++;
      machine.park(parked);
    });
    parked.run();
  }
}
