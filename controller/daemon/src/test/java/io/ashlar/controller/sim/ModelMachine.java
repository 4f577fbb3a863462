package io.ashlar.controller.sim;

import io.ashlar.control.v1.CatalogEntry;
import io.ashlar.control.v1.FailedStart;
import io.ashlar.control.v1.FailedStartReply;
import io.ashlar.control.v1.RegisterReply;
import io.ashlar.control.v1.RegisterRequest;
import io.ashlar.control.v1.StoreAge;
import io.ashlar.controller.SimController;
import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.model.StartRules;
import io.ashlar.model.StartRules.Row;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A model node's state directory and the labels of its default pool, which can be copied and
 * exchanged while it is off. It starts by the production {@link StartRules}.
 */
final class ModelMachine {
  private static final Duration RESTART = Duration.ofSeconds(20);

  /**
   * A state directory.
   *
   * @param generation that of its disks when it last opened them
   */
  record Directory(
      long id, String cluster, String name, List<Long> roster, long generation, StoreAge age) {
    static Directory empty(World world) {
      return new Directory(
          world.random.nextLong(), "", "", List.of(), 0, StoreAge.getDefaultInstance());
    }

    Directory withoutRoster() {
      return new Directory(id, cluster, name, List.of(), 0, age);
    }

    Directory ofCluster(String other) {
      return new Directory(id, other, name, roster, generation, age);
    }
  }

  /** The disks of a pool, with their content. Nothing changes them. */
  record Disks(
      String cluster,
      long generation,
      List<ModelAdoption.Disk> disks,
      List<ModelReplica> replicas,
      Map<String, CatalogEntry> catalog) {
    static final Disks BLANK = new Disks("", 0, List.of(), List.of(), Map.of());

    List<Long> ids() {
      return disks.stream().map(it -> it.id).toList();
    }

    List<ModelAdoption.Disk> copies() {
      return disks.stream().map(ModelAdoption.Disk::copy).toList();
    }
  }

  final ModelNode node;

  /** Why its daemon last exited; empty once it runs. */
  Optional<Row> refusal = Optional.empty();

  /** Whether it runs with another node's disks, which it leaves alone. */
  boolean awaitsAdoption;

  boolean acceptsStale;

  private final World world;
  private final int diskCount;
  private Directory directory;

  /** The labels of the disks that are in the node. */
  private String diskCluster = "";

  private long generation = 1;
  private boolean booting;
  private long retryAtNanos;

  /** A new machine with blank disks. */
  ModelMachine(World world, ModelNode node, int diskCount) {
    this.world = world;
    this.node = node;
    this.diskCount = diskCount;
    this.directory =
        new Directory(node.stateDirId, "", node.id.value(), List.of(), 1, node.storeAge());
    node.machine = Optional.of(this);
    node.adoption.format(diskCount);
  }

  String cluster() {
    return directory.cluster;
  }

  /** A controller has registered the running daemon. */
  void joined(String cluster) {
    if (directory.cluster.isEmpty()) {
      directory = directory.ofCluster(cluster);
      diskCluster = cluster;
    }
  }

  Directory directory() {
    if (node.up) {
      directory =
          new Directory(
              directory.id,
              directory.cluster,
              node.id.value(),
              disks().ids(),
              generation,
              node.storeAge());
    }
    return directory;
  }

  /** A copy of the disks, whether or not the daemon uses them. */
  Disks disks() {
    List<ModelAdoption.Disk> own = node.adoption.own;
    return new Disks(
        diskCluster,
        generation,
        own.stream().map(ModelAdoption.Disk::copy).toList(),
        node.all().stream().map(it -> ModelAdoption.copy(it, node)).toList(),
        Map.copyOf(node.catalog));
  }

  /** What was written after the last heartbeat leaves no evidence, so there is a last one. */
  void powerOff(boolean graceful) {
    if (node.up) {
      var _ = directory();
      if (graceful) {
        node.adoption.shutDown();
      }
      world.exclusively(() -> world.controllers.running().forEach(node::heartbeat));
      node.stop();
    }
    booting = false;
  }

  void set(Directory next) {
    directory = next;
  }

  void set(Disks next) {
    node.all().forEach(node::remove);
    node.catalog.clear();
    node.adoption.own.clear();
    node.adoption.attach(List.of());
    awaitsAdoption = false;
    node.adoption.own.addAll(next.copies());
    if (next.disks.stream().allMatch(it -> it.label.equals(node.id.value()))) {
      next.replicas.forEach(it -> node.add(ModelAdoption.copy(it, node)));
      node.catalog.putAll(next.catalog);
    } else {
      node.adoption.content = next.replicas;
    }
    diskCluster = next.cluster;
    generation = next.generation;
  }

  /** One disk is lost, and the next start has a part of every replica. */
  void loseOneDisk() {
    node.adoption.own.removeLast();
    for (ModelReplica replica : node.all()) {
      replica.shardMissing = true;
      replica.writes = -1;
    }
  }

  void powerOn() {
    booting = true;
    retryAtNanos = world.loop.now();
    step();
  }

  /** Its launcher starts a daemon that has exited again. */
  void step() {
    if (booting && world.loop.now() - retryAtNanos >= 0) {
      world.exclusively(this::boot);
    }
  }

  private void boot() {
    if (refusal.isPresent() || node.instance() == 0 || node.stateDirId != directory.id) {
      node.newProcess();
    }
    node.resetState(directory.id, directory.age);
    boolean labelledOwn =
        node.adoption.own.stream().anyMatch(it -> it.label.equals(node.id.value()));
    RegisterRequest request =
        node.registration(List.of()).toBuilder()
            .setDiskClusterId(directory.cluster.isEmpty() && labelledOwn ? diskCluster : "")
            .build();
    String cluster = directory.cluster.isEmpty() ? register(request) : directory.cluster;
    if (cluster.isEmpty()) {
      refusal = Optional.empty();
      return; // it waits for a controller to take it in
    }
    Row row = StartRules.decide(facts(cluster));
    world.count("starts_" + row);
    if (row.outcome() == StartRules.Outcome.REFUSED) {
      var _ = register(request); // in parallel with the opening of its disks
      fail(request, row);
    } else {
      open(cluster, row);
    }
  }

  /** The cluster's id; empty if no controller takes the node in. */
  private String register(RegisterRequest request) {
    String cluster = "";
    for (SimController controller : world.controllers.running()) {
      try {
        cluster =
            World.<RegisterReply>call(reply -> controller.nodes().register(request, reply))
                .getClusterId();
      } catch (RefusedException | ClusterStore.StoreException refused) {
        world.count("registrations_refused");
      }
    }
    return cluster;
  }

  private StartRules.Facts facts(String cluster) {
    List<ModelAdoption.Disk> present = node.adoption.own;
    boolean listed = present.stream().anyMatch(it -> directory.roster.contains(it.id));
    Set<StartRules.Disk> disks = EnumSet.noneOf(StartRules.Disk.class);
    if (present.isEmpty()) {
      disks.add(directory.roster.isEmpty() ? StartRules.Disk.NEW : StartRules.Disk.MISSING);
    } else if (!diskCluster.equals(cluster)) {
      disks.add(StartRules.Disk.OTHER_CLUSTER);
    } else if (!present.getFirst().label.equals(node.id.value())) {
      disks.add(StartRules.Disk.OTHER_NODE);
    } else {
      boolean stale = listed ? generation < directory.generation : !directory.roster.isEmpty();
      disks.add(stale && !acceptsStale ? StartRules.Disk.STALE : StartRules.Disk.CURRENT);
    }
    StartRules.Directory state = StartRules.Directory.OWN;
    if (directory.roster.isEmpty()) {
      state = StartRules.Directory.EMPTY;
    } else if (!directory.name.equals(node.id.value())) {
      state = StartRules.Directory.OTHER_NODE;
    }
    return new StartRules.Facts(StartRules.Name.OWN, state, disks);
  }

  private void fail(RegisterRequest request, Row row) {
    refusal = Optional.of(row);
    retryAtNanos = world.loop.now() + RESTART.toNanos();
    FailedStart failure = FailedStart.newBuilder().setNode(request).setReason(row.name()).build();
    for (SimController controller : world.controllers.running()) {
      World.<FailedStartReply>call(reply -> controller.nodes().reportFailedStart(failure, reply));
    }
  }

  private void open(String cluster, Row row) {
    ModelAdoption disks = node.adoption;
    awaitsAdoption = row.outcome() == StartRules.Outcome.JOINS_WITHOUT_DISKS;
    if (awaitsAdoption) {
      disks.attach(List.copyOf(disks.own));
      disks.own.clear();
    } else if (disks.own.isEmpty()) {
      disks.format(diskCount);
    }
    directory = directory.ofCluster(cluster);
    diskCluster = cluster;
    generation = Math.max(generation, directory.generation) + 1;
    refusal = Optional.empty();
    acceptsStale = false;
    booting = false;
    disks.reopened();
    node.start();
  }
}
