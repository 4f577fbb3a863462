package io.ashlar.controller.sim;

import io.ashlar.controller.SimController;
import io.ashlar.controller.directory.NodeAgents;
import io.ashlar.controller.directory.NodeChannels;
import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.metadata.LeaderElection;
import io.ashlar.controller.platform.ClaimObjects;
import io.ashlar.controller.platform.orchestrator.BackupEnvironment;
import io.ashlar.controller.platform.orchestrator.Orchestrator;
import io.ashlar.controller.platform.orchestrator.StandaloneEnvironment;
import io.ashlar.controller.platform.resource.DeclaredResources;
import io.ashlar.controller.state.RefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** The controller processes and their election, in which a deposed leader may go on for a while. */
final class ModelControllers {
  // For the controllers that start from now on.
  Duration replaceGrace = Duration.ofMinutes(10);
  UnaryOperator<ClusterStore> stores = UnaryOperator.identity();
  Supplier<NodeAgents> agents;
  BackupEnvironment environment = new StandaloneEnvironment();
  NodeChannels channels = _ -> Optional.empty();
  Supplier<Orchestrator> orchestrator;
  Optional<ClaimObjects> claimObjects = Optional.empty();
  Optional<DeclaredResources> resources = Optional.empty();

  private final World world;
  private final List<Slot> slots = new ArrayList<>();
  private Slot leader;
  private long leasedUntilNanos = Long.MIN_VALUE;

  private static final class Slot {
    final String name;
    boolean wanted = true;
    EventLoop.ProcessPlatform process;
    SimController controller;
    LeaderElection.Candidate candidate;

    /**
     * Rounds until it notices that it has lost its lease; 0 if it does not believe that it leads.
     */
    int leadsFor;

    Slot(String name) {
      this.name = name;
    }
  }

  ModelControllers(World world, int count) {
    this.world = world;
    agents = () -> new ModelAgents(world);
    orchestrator = world.kubernetes::ports;
    for (int number = 1; number <= count; number++) {
      slots.add(new Slot("controller" + number));
    }
  }

  List<SimController> running() {
    return slots.stream().map(slot -> slot.controller).filter(Objects::nonNull).toList();
  }

  /** One that would serve a request without waiting for first heartbeats. */
  SimController any() {
    List<SimController> ready =
        running().stream().filter(it -> it.cluster().nodes().hasFirstHeartbeats()).toList();
    if (ready.isEmpty()) {
      throw new RefusedException(RefusedException.Kind.UNREACHABLE, "no controller responds");
    }
    return world.pick(ready);
  }

  Optional<SimController> leader() {
    return Optional.ofNullable(leader).map(slot -> slot.controller);
  }

  /** Starts the controllers that should run, and elects one if none leads. */
  void elect() {
    slots.stream().filter(slot -> slot.wanted && slot.controller == null).forEach(this::start);
    for (Slot slot : slots) {
      if (slot != leader && slot.leadsFor > 0 && --slot.leadsFor == 0) {
        slot.candidate.deposed();
      }
    }
    if (world.store.down) {
      expireLease();
    }
    List<Slot> candidates =
        slots.stream()
            .filter(slot -> slot.controller != null && slot.candidate != null && slot.leadsFor == 0)
            .toList();
    if (leader == null
        && !world.store.down
        && !candidates.isEmpty()
        && world.loop.now() >= leasedUntilNanos) {
      leader = world.pick(candidates);
      leader.leadsFor = 1;
      leader.candidate.elected();
      world.count("elections");
    }
  }

  private void start(Slot slot) {
    slot.process = world.loop.new ProcessPlatform();
    LeaderElection election =
        candidate -> {
          slot.candidate = candidate;
          return () -> withdraw(slot);
        };
    try {
      slot.controller =
          new SimController(
              slot.name,
              slot.process,
              stores.apply(world.store.connect(slot.process)),
              election,
              orchestrator.get(),
              agents.get(),
              channels,
              replaceGrace,
              world.featureLevel,
              claimObjects,
              environment,
              resources);
    } catch (ClusterStore.StoreException failed) {
      slot.process.alive = false;
    }
  }

  private void withdraw(Slot slot) {
    if (slot.leadsFor > 0) {
      slot.candidate.deposed();
    }
    slot.candidate = null;
    slot.leadsFor = 0;
    leader = leader == slot ? null : leader;
  }

  void expireLease() {
    if (leader != null) {
      leader.leadsFor = 1 + world.random.nextInt(4);
      leader = null;
    }
  }

  /** Kills a process without any cleanup. */
  void kill(int index) {
    Slot slot = slots.get(index);
    slot.wanted = false;
    if (slot.controller != null) {
      slot.process.alive = false;
      slot.controller = null;
      slot.candidate = null;
      slot.leadsFor = 0;
      leader = leader == slot ? null : leader;
    }
  }

  /** The others cannot be elected until its lease has expired. */
  void killLeader(Duration lease) {
    kill(slots.indexOf(leader));
    leasedUntilNanos = world.loop.now() + lease.toNanos();
  }

  void killAll() {
    IntStream.range(0, slots.size()).forEach(this::kill);
  }

  void startAll() {
    slots.forEach(slot -> slot.wanted = true);
  }
}
