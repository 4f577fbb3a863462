package io.ashlar.controller.attachment.failover;

import io.ashlar.controller.directory.NodeDirectory;
import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.platform.orchestrator.Machine;
import io.ashlar.controller.platform.orchestrator.Machines;
import io.ashlar.env.Clock;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds nodes that both Ashlar and the orchestrator have lost. Every controller runs one, so a new
 * leader can act at once. Time is measured on this controller's monotonic clock, and only while the
 * orchestrator responds: neither clock skew nor an API outage makes a lease look stale.
 */
public final class NodeLossDetector {
  private static final Duration SUSPECT_AFTER = Duration.ofSeconds(2);

  /** One and a half of the kubelet's default renewal intervals. */
  static final Duration OBSERVATION_TIME = Duration.ofSeconds(15);

  /** The kubelet renews its lease after a quarter of this. */
  private static final long DEFAULT_LEASE_SECONDS = 40;

  /** Enough where the peers' probes confirm the loss. */
  private static final Duration MISSED_RENEWAL = Duration.ofSeconds(12);

  /** Twice the pause that must move no pod. */
  private static final Duration FAST_FAILOVER_AFTER = Duration.ofSeconds(6);

  /** Nodes return one by one from a common outage; the last ones are not lost. */
  static final Duration MASS_FAILURE_HOLD = Duration.ofSeconds(45);

  private final NodeDirectory nodes;
  private final Machines machines;
  private final Clock clock;

  // Confined to the thread that calls step().
  private Map<NodeId, Suspicion> suspicions = Map.of();
  private long holdUntilNanos;

  private volatile Map<NodeId, NodeLoss> losses = Map.of();

  private record Suspicion(
      long sinceNanos, Optional<Machines.NodeLease> lease, long leaseSinceNanos) {}

  public NodeLossDetector(NodeDirectory nodes, Machines machines, Clock clock) {
    this.nodes = nodes;
    this.machines = machines;
    this.clock = clock;
    this.holdUntilNanos = clock.nanos();
  }

  /** Any thread. */
  public Map<NodeId, NodeLoss> losses() {
    Map<NodeId, NodeLoss> current = new TreeMap<>(losses);
    current.keySet().removeIf(nodes::isReachable);
    return current;
  }

  public void step() {
    try {
      if (nodes.mostAreUnreachable()) {
        holdUntilNanos = clock.nanos() + MASS_FAILURE_HOLD.toNanos();
        reset();
      } else {
        observe();
      }
    } catch (RuntimeException outage) {
      reset();
      throw outage;
    }
  }

  private void reset() {
    suspicions = Map.of();
    losses = Map.of();
  }

  private void observe() {
    Map<NodeId, Suspicion> suspected = new HashMap<>();
    Map<NodeId, NodeLoss> lost = new HashMap<>();
    Set<NodeId> forgotten = nodes.disks().formerNodes();
    for (NodeStatus status : nodes.all()) {
      NodeId node = status.id();
      forgotten.remove(node);
      if (nodes.silentFor(node).compareTo(SUSPECT_AFTER) > 0) {
        Suspicion suspicion = updated(node);
        suspected.put(node, suspicion);
        verdict(node, suspicion).ifPresent(loss -> lost.put(node, loss));
      }
    }
    // An adoption forgets the node at the moment when its pods with a single replica can move.
    forgotten.stream()
        .filter(node -> machines.cached(node).filter(it -> !it.ready()).isPresent())
        .forEach(node -> lost.put(node, NodeLoss.NOT_READY));
    suspicions = suspected;
    losses = clock.nanos() - holdUntilNanos < 0 ? Map.of() : lost;
  }

  private Suspicion updated(NodeId node) {
    Optional<Machines.NodeLease> lease = machines.lease(node);
    long now = clock.nanos();
    Suspicion old = suspicions.getOrDefault(node, new Suspicion(now, lease, now));
    return old.lease().equals(lease) ? old : new Suspicion(old.sinceNanos(), lease, now);
  }

  private Optional<NodeLoss> verdict(NodeId node, Suspicion suspicion) {
    boolean observed = clock.nanos() - suspicion.sinceNanos() >= OBSERVATION_TIME.toNanos();
    if (observed && machines.read(node).filter(Machine::ready).isEmpty()) {
      return Optional.of(NodeLoss.NOT_READY);
    }
    boolean kubeletLives =
        suspicion.leaseSinceNanos() - suspicion.sinceNanos() >= OBSERVATION_TIME.toNanos();
    if (kubeletLives && nodes.connectivity().dropsProbes(node)) {
      return Optional.of(NodeLoss.CUT_OFF);
    }
    if (isLeaseOlder(suspicion, MISSED_RENEWAL) && nodes.connectivity().dropsProbes(node)) {
      return Optional.of(NodeLoss.SILENT);
    }
    if (isLeaseOlder(suspicion, OBSERVATION_TIME) || hasVanished(node, suspicion)) {
      return Optional.of(NodeLoss.LEASE_STALE);
    }
    return Optional.empty();
  }

  /**
   * @param age for the default lease; a longer one is renewed as much less often
   */
  private boolean isLeaseOlder(Suspicion suspicion, Duration age) {
    if (suspicion.lease().isEmpty()) {
      return false;
    }
    long seconds = Math.max(DEFAULT_LEASE_SECONDS, suspicion.lease().get().duration().toSeconds());
    return clock.nanos() - suspicion.leaseSinceNanos()
        >= age.toNanos() / DEFAULT_LEASE_SECONDS * seconds;
  }

  /** A daemon that restarts or is overloaded leaves its kernel to respond to the probes. */
  private boolean hasVanished(NodeId node, Suspicion suspicion) {
    boolean renewed = suspicion.leaseSinceNanos() != suspicion.sinceNanos();
    return !renewed
        && suspicion.lease().isPresent()
        && clock.nanos() - suspicion.sinceNanos()
            >= FAST_FAILOVER_AFTER.minus(SUSPECT_AFTER).toNanos()
        && nodes.connectivity().hasJustDroppedProbes(node);
  }
}
