package io.ashlar.controller.reconcile;

import io.ashlar.controller.nodes.NodeDirectory;
import io.ashlar.controller.nodes.NodeStatus;
import io.ashlar.controller.orchestrator.Machine;
import io.ashlar.controller.state.Scheduling;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.env.Clock;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Skips a scan of all volumes while its inputs are unchanged and every node is healthy, so that an
 * idle controller does not pay per volume. Thread-safe.
 *
 * @deprecated the controller visits only the volumes that have changed
 */
@Deprecated
public final class ScanSkipper {
  /** A safety net for inputs that are not compared. */
  static final Duration SKIP_MAX = Duration.ofSeconds(20);

  private final Cluster cluster;
  private final Clock clock;
  private Optional<Inputs> settled = Optional.empty();
  private long scannedAtNanos;

  /** An unchanged cache returns the same list, so comparing it is free. */
  private record Inputs(List<Versioned<VolumeRecord>> volumes, List<NodeInput> nodes, int era) {}

  private record NodeInput(
      NodeId id,
      long instance,
      Scheduling scheduling,
      Optional<Machine> machine,
      Object replicas) {}

  public ScanSkipper(Cluster cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
  }

  /**
   * @param scan returns true if repeating it on the same inputs would do nothing
   */
  public synchronized void run(Predicate<List<Versioned<VolumeRecord>>> scan) {
    List<Versioned<VolumeRecord>> volumes = cluster.volumes().cached().all();
    Optional<Inputs> inputs = inputs(volumes);
    if (inputs.isPresent()
        && inputs.equals(settled)
        && clock.nanos() - scannedAtNanos < SKIP_MAX.toNanos()) {
      return;
    }
    settled = Optional.empty();
    scannedAtNanos = clock.nanos();
    if (scan.test(volumes)) {
      settled = inputs;
    }
  }

  /** Empty while a node is in trouble: grace periods then make time an input. */
  private Optional<Inputs> inputs(List<Versioned<VolumeRecord>> volumes) {
    NodeDirectory directory = cluster.nodes();
    List<NodeInput> nodes = new ArrayList<>();
    for (NodeStatus node : directory.all()) {
      if (!directory.isHeard(node.id())
          || directory.hasOnlyFailedPools(node.id())
          || directory.faults().hasAny(node.id())) {
        return Optional.empty();
      }
      nodes.add(
          new NodeInput(
              node.id(),
              node.record().instance(),
              node.record().scheduling(),
              directory.machine(node.id()),
              directory.observations().fingerprint(node.id())));
    }
    return Optional.of(new Inputs(volumes, nodes, cluster.clock().age().era()));
  }
}
