package io.ashlar.controller.placement.space;

import io.ashlar.controller.directory.NodeDirectory;
import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.placement.Candidate;
import io.ashlar.controller.placement.SpacePolicy;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.env.Clock;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * The current ledger and what follows from it, recomputed on demand when records or reports have
 * changed. It never waits for an admission. Thread-safe.
 */
public final class SpaceView {
  /** Outlasts the delay of node reports, for a shortage to be confirmed or freed space to show. */
  public static final Duration SETTLE = Duration.ofSeconds(10);

  /** Replica sizes are not compared, so they are read again after this time. */
  static final Duration LEDGER_AGE_MAX = Duration.ofSeconds(1);

  /** From here on free space is not compared either, or every heartbeat would cost a new ledger. */
  static final int MANY_VOLUMES = 500;

  /** Bounds the share of time that forecasts take, whatever the number of volumes. */
  private static final Duration FORECAST_AGE_PER_VOLUME = Duration.ofMillis(5);

  private static final Duration FORECAST_AGE_MAX = Duration.ofMinutes(1);

  /** An unchanged cache returns the same list, so comparing it is free. */
  private record Inputs(
      List<Versioned<VolumeRecord>> volumes,
      List<NodeStatus> nodes,
      Map<VolumeId, Long> restoring) {}

  /** A ledger with its plan, which is computed when first needed. */
  private static final class Snapshot {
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

  /**
   * @param sinceNanos when these inputs were first seen
   */
  private record Predicted(Forecast forecast, Inputs inputs, long sinceNanos, long atNanos) {}

  private final Records<VolumeRecord> volumes;
  private final NodeDirectory nodes;
  private final SpacePolicy policy;
  private final ReplicaSizes sizes;
  private final Supplier<Map<VolumeId, Long>> restoring;
  private final Clock clock;
  private final ReentrantLock building = new ReentrantLock();
  private Optional<Snapshot> last = Optional.empty();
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
  public List<Candidate> leftForMoves(String diskClass) {
    Snapshot now = snapshot();
    return now.ledger.projected(
        diskClass, Claim.Kind.UNSIZED, now.plan().reservedBelow(Integer.MAX_VALUE));
  }

  /** The volumes with a resync that its pool cannot take. */
  public Map<VolumeId, PoolId> overdrawn() {
    Ledger ledger = ledger();
    Map<VolumeId, PoolId> all = new LinkedHashMap<>();
    for (Account account : ledger.accounts()) {
      if (account.node().node().reachable()) {
        Overdraft.of(ledger, account, _ -> true)
            .victims()
            .forEach(it -> all.put(it.volume().id(), account.id()));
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
      long now = clock.nanos();
      long since =
          predicted.filter(it -> it.inputs().equals(inputs)).map(Predicted::sinceNanos).orElse(now);
      predicted = Optional.of(new Predicted(Forecast.of(ledger()), inputs, since, now));
    }
    return predicted.orElseThrow().forecast();
  }

  private boolean isFresh(Predicted old, Inputs inputs) {
    long ageNanos = clock.nanos() - old.atNanos();
    // Replica sizes follow a change of their pool within seconds.
    boolean unchanged =
        old.atNanos() - old.sinceNanos() >= SETTLE.toNanos() && old.inputs().equals(inputs);
    return ageNanos < FORECAST_AGE_MAX.toNanos()
        && (unchanged || ageNanos < FORECAST_AGE_PER_VOLUME.toNanos() * inputs.volumes().size());
  }

  /** An expired ledger would keep every record that has been replaced since. */
  void dropIfExpired() {
    if (building.tryLock()) {
      try {
        last = last.filter(it -> clock.nanos() - it.atNanos < LEDGER_AGE_MAX.toNanos());
      } finally {
        building.unlock();
      }
    }
  }

  private Snapshot snapshot() {
    building.lock();
    try {
      Inputs inputs = inputs();
      if (last.filter(it -> isFresh(it, inputs)).isEmpty()) {
        List<VolumeRecord> records = inputs.volumes().stream().map(Versioned::value).toList();
        Ledger ledger = new Ledger(policy, inputs.nodes(), records, sizes, inputs.restoring());
        last = Optional.of(new Snapshot(ledger, inputs, clock.nanos()));
      }
      return last.orElseThrow();
    } finally {
      building.unlock();
    }
  }

  /** A changed record always counts, since it may be a claim. */
  private boolean isFresh(Snapshot old, Inputs inputs) {
    long ageNanos = clock.nanos() - old.atNanos;
    return ageNanos < LEDGER_AGE_MAX.toNanos()
        && areAlike(old.inputs.nodes(), inputs.nodes(), inputs.volumes().size())
        && old.inputs.volumes().equals(inputs.volumes())
        && old.inputs.restoring().equals(inputs.restoring());
  }

  /** Whether a ledger of this many volumes outlasts the change of the nodes. */
  static boolean areAlike(List<NodeStatus> before, List<NodeStatus> now, int volumes) {
    return before.equals(now)
        || (volumes >= MANY_VOLUMES && withoutPools(before).equals(withoutPools(now)));
  }

  private static List<NodeStatus> withoutPools(List<NodeStatus> nodes) {
    return nodes.stream().map(it -> it.withRecord(it.record().withPools(List.of()))).toList();
  }

  private Inputs inputs() {
    return new Inputs(volumes.cached().all(), nodes.all(), restoring.get());
  }
}
