package io.ashlar.node.attach;

import static io.ashlar.model.Invariants.check;

import io.ashlar.block.PayloadPool;
import io.ashlar.codec.VolumeKey;
import io.ashlar.model.VolumeId;
import io.ashlar.model.VolumeView;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.protocol.CoordinatorState;
import io.ashlar.quarantine.CrashHistory;
import io.ashlar.quarantine.Culprit;
import io.ashlar.runtime.CoordinatorRoute;
import io.ashlar.runtime.NodePorts;
import io.ashlar.runtime.ReplicaHost;
import io.ashlar.runtime.VolumeCoordinator;
import io.grpc.Status;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The coordinators of one loop, at most one per volume: an older one is closed before another is
 * opened, as the lease rule for one state directory demands. A volume never changes loops, so that
 * holds for the whole node. Loop thread only, unless a method says otherwise.
 */
public final class Coordinators {
  /**
   * @param retainedAfter the generation that it has served, while it may serve a later one
   */
  private record Opened(
      VolumeCoordinator coordinator, Ended ended, boolean forRepair, OptionalLong retainedAfter) {}

  private final NodePorts ports;
  private final ReplicaHost replicas;
  private final CrashHistory crashes;
  private final Map<VolumeId, Opened> open = new TreeMap<>();
  private final Map<VolumeId, Runnable> afterClose = new TreeMap<>();

  public Coordinators(NodePorts ports, ReplicaHost replicas) {
    this(ports, replicas, CrashHistory.EMPTY);
  }

  public Coordinators(NodePorts ports, ReplicaHost replicas, CrashHistory crashes) {
    this.crashes = crashes;
    this.ports = ports;
    this.replicas = replicas;
  }

  /** Why the volume must have no coordinator on this node, if so. Any thread. */
  public Optional<Status> quarantine(VolumeId volume) {
    if (!crashes.isQuarantined(Culprit.coordinator(volume))) {
      return Optional.empty();
    }
    return Optional.of(
        Status.FAILED_PRECONDITION.withDescription(
            ("volume %s is quarantined on node %s, because its coordinator ended the daemon twice."
                    + " Its data is untouched; 'ashlar status' shows how to retry")
                .formatted(volume, ports.node())));
  }

  /** Runs tasks on these coordinators' loop. Any thread. */
  public Executor loop() {
    return task -> ports.timers().after(0, task);
  }

  /** The loop's pool. Any thread may get it. */
  public PayloadPool pool() {
    return ports.pool();
  }

  /** Visits every coordinator of a node on its own loop, one loop after the other. Any thread. */
  public static CompletableFuture<Void> visitAll(
      PerLoop<Coordinators> loops, Consumer<VolumeCoordinator> visitor) {
    CompletableFuture<Void> visited = CompletableFuture.completedFuture(null);
    for (Coordinators each : loops.all()) {
      visited = visited.thenRunAsync(() -> each.all().forEach(visitor), each.loop());
    }
    return visited;
  }

  /** Any thread. */
  CoordinatorRoute route(CoordinatorRoute.Target target, CoordinatorRoute.Host host) {
    return new CoordinatorRoute(ports, replicas.forwarding(), target, host);
  }

  private void checkLoop() {
    check(ports.timers().inLoop(), "Coordinators used outside their loop");
  }

  public Optional<VolumeCoordinator> find(VolumeId volume) {
    checkLoop();
    return Optional.ofNullable(open.get(volume)).map(Opened::coordinator);
  }

  public Collection<VolumeCoordinator> all() {
    checkLoop();
    return open.values().stream().map(Opened::coordinator).toList();
  }

  /**
   * Opens for an attachment; whatever else is open for the volume is closed first.
   *
   * @param key of an encrypted volume
   * @param inUse its device is there already
   */
  public void openForAttachment(
      VolumeId volume,
      long generation,
      Optional<VolumeKey> key,
      boolean inUse,
      VolumeCoordinator.Listener listener) {
    Opened there = open.get(volume);
    replace(volume, () -> start(volume, OptionalLong.of(generation), key, inUse, listener));
    if (inUse
        && there != null
        && there.forRepair
        && there.coordinator.state() != CoordinatorState.SERVING) {
      // It would finish its takeover first, and recover from a power loss without failing the
      // device.
      there.coordinator.abandon("replaced by the attachment's coordinator");
    }
  }

  /**
   * Opens to bring the members in sync, unless something is open: that one is told to look again.
   * It needs no key, since blocks go from copy to copy as they are stored.
   */
  public void openForRepair(VolumeId volume) {
    Opened there = open.get(volume);
    if (there != null) {
      there.coordinator.recordMayHaveChanged();
    } else if (quarantine(volume).isEmpty()) {
      start(volume, OptionalLong.empty(), Optional.empty(), false, new RepairListener());
    }
  }

  /** Closes a coordinator that was opened to repair; one with an attachment is left alone. */
  public void closeRepair(VolumeId volume) {
    Opened there = open.get(volume);
    if (there != null && there.forRepair) {
      close(volume, there);
    }
  }

  private void close(VolumeId volume, Opened there) {
    open.put(
        volume, new Opened(there.coordinator, there.ended, there.forRepair, OptionalLong.empty()));
    there.coordinator.close();
  }

  /**
   * Keeps a job's coordinator open after its attachment, like one that was opened to repair. The
   * job has flushed its writes and ended its session.
   */
  public void retain(VolumeId volume, VolumeCoordinator coordinator, long generation) {
    Opened there = open.get(volume);
    if (there != null && there.coordinator == coordinator && !afterClose.containsKey(volume)) {
      there.ended.next = new RepairListener();
      open.put(volume, new Opened(coordinator, there.ended, true, OptionalLong.of(generation)));
      coordinator.reassign(OptionalLong.empty());
    }
  }

  /**
   * Gives a retained coordinator to a later attachment, which then takes no epoch.
   *
   * @param recorded the instance that the record named, together with this generation and size
   * @return false if there is none that fits, so that the caller must open one
   */
  public boolean resume(
      VolumeId volume,
      long generation,
      long recorded,
      long sizeBytes,
      VolumeCoordinator.Listener listener) {
    Opened there = open.get(volume);
    if (there == null || there.retainedAfter.orElse(generation) >= generation) {
      return false;
    }
    VolumeCoordinator coordinator = there.coordinator;
    if (coordinator.self().instance() != recorded
        || coordinator.state() != CoordinatorState.SERVING
        || coordinator.geometry().sizeBytes() < sizeBytes) {
      return false;
    }
    there.ended.next = listener;
    open.put(volume, new Opened(coordinator, there.ended, false, OptionalLong.empty()));
    coordinator.reassign(OptionalLong.of(generation));
    listener.serving(coordinator.machine().view().orElseThrow());
    return true;
  }

  /** Closes whatever is open for the volume; {@code then} runs when nothing is. */
  public void close(VolumeId volume, Runnable then) {
    replace(volume, then);
  }

  private void replace(VolumeId volume, Runnable next) {
    Opened there = open.get(volume);
    if (there == null) {
      next.run();
    } else {
      afterClose.put(volume, next);
      close(volume, there);
    }
  }

  private void start(
      VolumeId volume,
      OptionalLong generation,
      Optional<VolumeKey> key,
      boolean inUse,
      VolumeCoordinator.Listener listener) {
    Ended ended = new Ended(volume, listener);
    VolumeCoordinator coordinator =
        new VolumeCoordinator(ports, replicas, volume, generation, key, inUse, ended);
    open.put(volume, new Opened(coordinator, ended, generation.isEmpty(), OptionalLong.empty()));
    coordinator.open();
  }

  private final class Ended implements VolumeCoordinator.Listener {
    private final VolumeId volume;
    private VolumeCoordinator.Listener next;

    Ended(VolumeId volume, VolumeCoordinator.Listener next) {
      this.volume = volume;
      this.next = next;
    }

    @Override
    public void serving(VolumeView view) {
      next.serving(view);
    }

    @Override
    public void recordChanged(VolumeCoordinator coordinator) {
      next.recordChanged(coordinator);
    }

    @Override
    public void closed(String reason) {
      open.remove(volume);
      next.closed(reason);
      Runnable then = afterClose.remove(volume);
      if (then != null) {
        then.run();
      }
    }
  }

  private static final class RepairListener implements VolumeCoordinator.Listener {
    @Override
    public void serving(VolumeView view) {}

    @Override
    public void closed(String reason) {}
  }
}
