package io.ashlar.controller.internal.space;

import io.ashlar.controller.nodes.NodeDirectory;
import io.ashlar.controller.nodes.NodeStatus;
import io.ashlar.controller.placement.Candidate;
import io.ashlar.controller.placement.SpacePolicy;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.env.Clock;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The current ledger and what follows from it, recomputed on demand when records or reports have
 * changed. It never waits for an admission. Thread-safe.
 */
public final class SpaceView {
  /** Replica sizes are not compared, so they are read again after this time. */
  private static final Duration LEDGER_AGE_MAX = Duration.ofSeconds(1);

  /** Bounds the share of time that forecasts take, whatever the number of volumes. */
  private static final Duration FORECAST_AGE_PER_VOLUME = Duration.ofMillis(5);

  private static final Duration FORECAST_AGE_MAX = Duration.ofMinutes(1);

  /** An unchanged cache returns the same list, so comparing it is free. */
  private record Inputs(
      List<Versioned<VolumeRecord>> volumes,
      List<NodeStatus> nodes,
      Map<VolumeId, Long> restoring) {}

  /** A ledger with its plan, which is computed when first needed. */
  static final class Snapshot {
    final Ledger ledger;
    private final Inputs inputs;
    private final long atNanos;
    private Optional<RebuildPlan> plan = Optional.empty();

    private Snapshot(Ledger ledger, Inputs inputs, long atNanos) {
      this.ledger = ledger;
      this.inputs = inputs;
      this.atNanos = atNanos;
    }

    synchronized RebuildPlan plan() {
      if (plan.isEmpty()) {
        plan = Optional.of(RebuildPlan.of(ledger));
      }
      return plan.get();
    }
  }

  private record Predicted(Forecast forecast, Inputs inputs, long atNanos, boolean measured) {}

  private final Records<VolumeRecord> volumes;
  private final NodeDirectory nodes;
  private final SpacePolicy policy;
  private final ReplicaSizes sizes;
  private final Supplier<Map<VolumeId, Long>> restoring;
  private final Clock clock;
  private volatile Optional<Snapshot> last = Optional.empty();
  private Optional<Predicted> predicted = Optional.empty();

  SpaceView(
      Records<VolumeRecord> volumes,
      NodeDirectory nodes,
      SpacePolicy policy,
      ReplicaSizes sizes,
      Supplier<Map<VolumeId, Long>> restoring,
      Clock clock) {
    this.volumes = volumes;
    this.nodes = nodes;
    this.policy = policy;
    this.sizes = sizes;
    this.restoring = restoring;
    this.clock = clock;
  }

  public Ledger ledger() {
    return snapshot().ledger;
  }

  /** For the replicas that are missing now. */
  public RebuildPlan plan() {
    return snapshot().plan();
  }

  /** The nodes with the free space that copies under way and missing replicas leave. */
  public List<Candidate> leftForMoves() {
    Snapshot now = snapshot();
    return now.ledger.projected(Claim.Kind.UNSIZED, now.plan().reservedBelow(Integer.MAX_VALUE));
  }

  /** The volumes with a resync that its pool cannot take, with the node. */
  public Map<VolumeId, NodeId> overdrawn() {
    Ledger ledger = ledger();
    Map<VolumeId, NodeId> all = new LinkedHashMap<>();
    for (Account account : ledger.accounts()) {
      if (account.node().node().reachable()) {
        Overdraft.of(ledger, account, _ -> true)
            .victims()
            .forEach(it -> all.put(it.volume().id(), account.node().id()));
      }
    }
    return all;
  }

  /**
   * An idle cluster computes it once a minute at most, and a busy one less often the larger it is.
   */
  public synchronized Forecast forecast() {
    Inputs inputs = inputs();
    if (predicted.filter(it -> isFresh(it, inputs)).isEmpty()) {
      Ledger ledger = ledger();
      boolean measured = ledger.volumes().stream().allMatch(it -> ledger.footprint(it).reported());
      predicted = Optional.of(new Predicted(Forecast.of(ledger), inputs, clock.nanos(), measured));
    }
    return predicted.orElseThrow().forecast();
  }

  private boolean isFresh(Predicted old, Inputs inputs) {
    long ageNanos = clock.nanos() - old.atNanos();
    boolean unchanged = old.measured() && old.inputs().equals(inputs);
    return ageNanos < FORECAST_AGE_MAX.toNanos()
        && (unchanged || ageNanos < FORECAST_AGE_PER_VOLUME.toNanos() * inputs.volumes().size());
  }

  Snapshot snapshot() {
    Inputs inputs = inputs();
    long now = clock.nanos();
    Optional<Snapshot> current =
        last.filter(it -> now - it.atNanos < LEDGER_AGE_MAX.toNanos() && it.inputs.equals(inputs));
    if (current.isEmpty()) {
      List<VolumeRecord> records = inputs.volumes().stream().map(Versioned::value).toList();
      Ledger ledger = new Ledger(policy, inputs.nodes(), records, sizes, inputs.restoring());
      current = Optional.of(new Snapshot(ledger, inputs, now));
      last = current;
    }
    return current.get();
  }

  private Inputs inputs() {
    return new Inputs(volumes.cached().all(), nodes.all(), restoring.get());
  }
}
