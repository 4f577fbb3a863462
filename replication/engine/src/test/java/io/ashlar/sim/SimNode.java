package io.ashlar.sim;

import io.ashlar.env.Connector;
import io.ashlar.env.Timers;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.protocol.CompetingResync;
import io.ashlar.runtime.NodePorts;
import io.ashlar.runtime.ReplicaHost;
import io.ashlar.runtime.VolumeCoordinator;
import io.ashlar.store.StoreEngine;
import io.ashlar.store.Strand;
import io.ashlar.store.engine.LogStore;
import io.ashlar.store.engine.StoreProbe;
import io.ashlar.store.pool.DiskPool;
import io.ashlar.wire.Message;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A simulated node: the production classes of one process on the simulated ports, and the ways it
 * can fail. Everything that happens to the process goes through {@link #run}, which drops it if the
 * process is another one by then, and keeps it back while the process is paused.
 */
public final class SimNode {

  private final SimCluster cluster;
  private NodeId id;
  private final SimRng rng;
  private final SimDisks disks;
  private final SimRoster roster = new SimRoster();
  private long stateDirId;

  private long life;
  private int boots;
  private boolean up;
  private boolean powered;
  private boolean paused;
  private final Deque<Runnable> keptBack = new ArrayDeque<>();
  private boolean cutFromStore;

  /** It went back in time, and its replica has not left the in-sync set since. */
  private boolean reverted;

  private SimLoop storeLoop;
  private List<SimLoop> volumeLoops;
  private int connections;
  private int openings;
  private int strands;

  /** Null while the simulator itself acts. */
  private SimLoop running;

  private DiskPool engine;
  private ReplicaHost replicas;
  private Optional<VolumeCoordinator> coordinator = Optional.empty();
  private Optional<SimClient> client = Optional.empty();

  /** Instead of the client, if the volume is attached to several nodes. */
  private Optional<SimRoute> route = Optional.empty();

  /** Requests that the kernel sends to the next process, if that serves the same attachment. */
  private List<SimClient.Request> unanswered = List.of();

  private long unansweredGeneration;

  /** Attachment whose device is there: its user has things in memory that count as written. */
  private long deviceGeneration;

  SimNode(SimCluster cluster, NodeId id, SimRng rng, SimDisks disks) {
    this.cluster = cluster;
    this.id = id;
    this.rng = rng;
    this.disks = disks;
    this.stateDirId = rng.nextLong();
  }

  NodeId id() {
    return id;
  }

  void rename(NodeId next) {
    id = next;
    stateDirId++;
  }

  boolean up() {
    return up;
  }

  boolean paused() {
    return paused;
  }

  /** Number of the present process; a dead node has the number of its last one plus one. */
  long life() {
    return life;
  }

  String bootId() {
    return id + "-boot" + boots;
  }

  ReplicaHost replicas() {
    return replicas;
  }

  StoreEngine engine() {
    return engine;
  }

  List<LogStore> stores() {
    return engine.stores();
  }

  boolean isBalancing() {
    return stores().stream().anyMatch(it -> engine.balancingTo(it.identity().diskId()).isPresent());
  }

  Optional<VolumeCoordinator> coordinator() {
    return coordinator;
  }

  boolean cutFromStore() {
    return cutFromStore;
  }

  void cutFromStore(boolean cut) {
    cutFromStore = cut;
  }

  // ---- the process

  /** Runs something of process {@code ofLife} if it is still there, as soon as it is not paused. */
  void run(long ofLife, Runnable task) {
    if (life != ofLife || !up) {
      return;
    }
    if (paused) {
      keptBack.add(() -> run(ofLife, task));
    } else {
      task.run();
    }
  }

  /** The same, on the volume's loop. */
  void runOnVolumeLoop(long ofLife, Runnable task) {
    if (life == ofLife) {
      volumeLoop().run(task);
    }
  }

  /** Runs the task at once, as if on that loop. */
  void runAs(SimLoop loop, Runnable task) {
    SimLoop before = running;
    running = loop;
    task.run();
    running = before;
  }

  boolean mayUse(SimLoop loop) {
    return running == null || running == loop;
  }

  /** The loop of the simulated volume's coordinator and client. */
  SimLoop volumeLoop() {
    return volumeLoops.getFirst();
  }

  /** The loop for the next incoming connection, which may therefore overtake an older one. */
  SimLoop acceptingLoop() {
    return volumeLoops.get(connections++ % volumeLoops.size());
  }

  private SimLoop newLoop(String name) {
    return new SimLoop(cluster, this, rng.fork(name + " loop" + life));
  }

  void start() {
    up = true;
    paused = false;
    long thisLife = life;
    List<SimDisk> handles = disks.open(rng.fork("disk" + thisLife));
    storeLoop = newLoop("store");
    volumeLoops =
        cluster.severalLoops() ? List.of(newLoop("first"), newLoop("second")) : List.of(storeLoop);
    NodePorts ports = ports(thisLife, storeLoop, "process").connectingOn(volumeLoops, connectors());
    engine =
        cluster.openEngine(
            handles.stream().map(disk -> hosted(disk, ports.timers())).toList(),
            handles.stream().map(disk -> disks.memoryOf(disk.medium())).toList(),
            ports.timers(),
            roster.of(this, thisLife, cluster.events(), rng.fork("roster" + thisLife)));
    cluster.balance().processStarted(this, engine);
    replicas = new ReplicaHost(ports, engine);
    replicas.start();
    tickStores();
    if (cluster.contended()) {
      new CompetingResync(
              replicas.resyncBudget(), ports.timers(), rng.fork("competitor" + thisLife))
          .request();
    }
    cluster.nodeStarted(this);
  }

  /** A third of the processes have disk loops. */
  private HostedDisk hosted(SimDisk disk, Timers timers) {
    SimRng own = rng.fork("strands" + life);
    if (!own.oneIn(3)) {
      return new HostedDisk(new ProcessDisk(disk, storeLoop::run), timers, Strand.NONE);
    }
    return SimStrand.host(disk, timers, own.fork("disk" + strands++));
  }

  private void tickStores() {
    storeLoop.after(
        SimCluster.SECOND,
        () -> {
          stores().forEach(LogStore::tick);
          reportFlushes();
          tickStores();
        });
  }

  /** As the heartbeat does. */
  private void reportFlushes() {
    if (!cutFromStore) {
      coordinator.ifPresent(it -> cluster.records().report(it.machine().flushedVersion()));
    }
  }

  private List<Connector<Message>> connectors() {
    return volumeLoops.stream().map(it -> cluster.network().connector(this, it)).toList();
  }

  /** Its links change their loop as often as they can. */
  private NodePorts volumePorts(String purpose) {
    return ports(life, volumeLoop(), purpose).spreadingOver(volumeLoops, connectors(), 2);
  }

  private NodePorts ports(long thisLife, SimLoop loop, String purpose) {
    return new NodePorts(
        SimCluster.CLUSTER_ID,
        id,
        bootId(),
        stateDirId,
        cluster.events()::now,
        loop,
        (owner, tasks, done) ->
            cluster
                .events()
                .offload(
                    owner,
                    tasks.stream().<Runnable>map(task -> () -> run(thisLife, task)).toList(),
                    () -> loop.run(done)),
        rng.fork(purpose + thisLife),
        cluster.network().connector(this, loop),
        cluster.records().portOf(this, thisLife),
        cluster.severalLoops() ? loop::lease : cluster.pool(),
        cluster.timing(this),
        (volume, event) -> cluster.logged(this, volume, event));
  }

  /** The process ends without a word; the host lives on. */
  void kill() {
    if (up) {
      crashDisks();
      client.ifPresent(it -> {
        unanswered = it.unanswered();
        unansweredGeneration = cluster.records().view().membership().generation();
      });
      route.ifPresent(it -> {
        unanswered = it.unanswered();
        unansweredGeneration = it.generation;
      });
      end();
    }
  }

  /** Those that the process has noted to have failed lose their caches. */
  private void crashDisks() {
    for (int i = 0; i < disks.open().size(); i++) {
      long disk = engine.stores().get(i).identity().diskId();
      disks.open().get(i).crash(roster.known().map(known -> known.trusts(disk)).orElse(true));
    }
  }

  /** The process ends in order, in its own time. */
  void stop(Runnable ended) {
    replicas.prepareNodeStop();
    replicas.stop();
    replicas.park(() ->
        cluster
            .events()
            .after(
                0,
                () -> {
                  kill();
                  ended.run();
                }));
  }

  private void end() {
    up = false;
    powered = true;
    life++;
    keptBack.clear();
    client().ifPresent(SimClient::deviceGone);
    route = Optional.empty();
    client = Optional.empty();
    coordinator = Optional.empty();
    cluster.network().nodeDied(this);
  }

  /** Whether its kernel refuses connections, because only the process is gone. */
  boolean refusesConnections() {
    return !up && powered;
  }

  /** The host loses power: the process ends, and what was not synced may be gone. */
  void powerLoss() {
    disks.losePower();
    end();
    powered = false;
    unanswered = List.of();
    deviceGeneration = 0;
    boots++;
  }

  MachineImage image(SimRng losses) {
    return new MachineImage(disks.copies(losses), roster.known(), stateDirId);
  }

  /** Requires that the machine is off. */
  void restore(MachineImage image) {
    disks.restore(image.disks());
    roster.restore(image.roster());
    stateDirId = image.stateDirId();
    cluster.checks().replicaDeleted(this);
  }

  boolean isReverted() {
    return reverted;
  }

  void setReverted(boolean isReverted) {
    reverted = isReverted;
  }

  SimDisks disks() {
    return disks;
  }

  SimRoster roster() {
    return roster;
  }

  /** The disk, of those that are there, that has this block of the volume. */
  SimDisk diskOf(long block) {
    long id = StoreProbe.diskId(engine.replica(SimCluster.VOLUME).orElseThrow(), block);
    for (int i = 0; i < engine.stores().size(); i++) {
      if (engine.stores().get(i).identity().diskId() == id) {
        return disks.open().get(i);
      }
    }
    throw new SimFailure("block " + block + " is on no disk of " + this.id);
  }

  /** Everything on the disks takes so many times as long; for this process. */
  void slowDisk(int factor) {
    disks.slow(factor);
  }

  void pause() {
    paused = true;
  }

  void resume() {
    paused = false;
    Deque<Runnable> tasks = new ArrayDeque<>(keptBack);
    keptBack.clear();
    tasks.forEach(Runnable::run);
  }

  // ---- coordinators

  /** Opens a coordinator, for an attachment or (without generation) to repair. */
  void openCoordinator(VolumeId volume, OptionalLong generation) {
    if (!up || coordinator.isPresent()) {
      return;
    }
    VolumeCoordinator[] opened = new VolumeCoordinator[1];
    opened[0] =
        new VolumeCoordinator(
            volumePorts("process"),
            replicas,
            volume,
            generation,
            generation.isPresent() ? cluster.key() : Optional.empty(),
            generation.isPresent() && generation.getAsLong() == deviceGeneration,
            new VolumeCoordinator.Listener() {
              @Override
              public void serving(io.ashlar.model.VolumeView view) {
                cluster.serving(SimNode.this, opened[0]);
                if (generation.isPresent()) {
                  boolean same = generation.getAsLong() == unansweredGeneration;
                  List<SimClient.Request> again = same ? unanswered : List.of();
                  unanswered = List.of();
                  deviceGeneration = generation.getAsLong();
                  client =
                      Optional.of(
                          cluster.startClient(
                              SimNode.this, opened[0], generation.getAsLong(), again));
                }
              }

              @Override
              public void closed(String reason) {
                cluster.collectCounters(opened[0]);
                coordinator = Optional.empty();
                client.ifPresent(SimClient::deviceGone);
                client = Optional.empty();
              }
            });
    coordinator = Optional.of(opened[0]);
    runAs(volumeLoop(), opened[0]::open);
  }

  /** Opens the coordinator of a {@link SimRoute}. */
  void openCoordinator(long generation, boolean inUse, VolumeCoordinator.Listener listener) {
    VolumeCoordinator opened =
        new VolumeCoordinator(
            volumePorts("coordinator" + ++openings),
            replicas,
            SimCluster.VOLUME,
            OptionalLong.of(generation),
            cluster.key(),
            inUse,
            new VolumeCoordinator.Listener() {
              @Override
              public void serving(io.ashlar.model.VolumeView view) {
                listener.serving(view);
              }

              @Override
              public void recordChanged(VolumeCoordinator of) {
                listener.recordChanged(of);
              }

              @Override
              public void closed(String reason) {
                cluster.collectCounters(coordinator.orElseThrow());
                coordinator = Optional.empty();
                listener.closed(reason);
              }
            });
    coordinator = Optional.of(opened);
    opened.open();
  }

  /** Creates the device of a multi-attached volume, or takes it over after a restart. */
  void openRoute(long generation) {
    if (!up || paused) {
      return;
    }
    if (route.isPresent()) {
      if (route.get().generation != generation) {
        closeRoute();
      }
      return;
    }
    List<SimClient.Request> again = generation == unansweredGeneration ? unanswered : List.of();
    unanswered = List.of();
    SimRoute opened =
        new SimRoute(
            cluster,
            this,
            volumePorts("route" + ++openings),
            generation,
            generation == deviceGeneration,
            again);
    route = Optional.of(opened);
    runAs(volumeLoop(), opened.route::open);
  }

  void closeRoute() {
    route.ifPresent(it -> runOnVolumeLoop(life, it::close));
  }

  void routeEnded(SimRoute ended) {
    route = route.filter(it -> it != ended);
  }

  void deviceCreated(long generation) {
    deviceGeneration = generation;
  }

  Optional<SimRoute> route() {
    return route;
  }

  boolean isServed(long generation) {
    return route.filter(it -> it.generation == generation).flatMap(SimRoute::client).isPresent();
  }

  Optional<SimClient> client() {
    return client.or(() -> route.flatMap(SimRoute::client));
  }
}
