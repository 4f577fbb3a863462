package io.ashlar.controller.upgrade;

import static io.ashlar.model.Invariants.require;

import io.ashlar.controller.state.FeatureRecord;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.store.ClusterStore;
import io.ashlar.controller.store.ClusterStore.Collection;
import io.ashlar.controller.store.Records;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.model.FeatureLevel;
import io.ashlar.model.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The feature level in force, and the admission of daemons against it. Thread-safe. */
public final class FeatureGate {
  private static final Logger log = LoggerFactory.getLogger(FeatureGate.class);
  private static final String KEY = "features";

  private final Records<FeatureRecord> records;
  private final AtomicInteger level = new AtomicInteger(FeatureLevel.FIRST);
  private final Map<NodeId, Support> nodes = new ConcurrentHashMap<>();

  private volatile int initialLevel;

  private record Support(long instance, int level) {}

  /**
   * @throws IllegalArgumentException if the cluster is at a level that this release does not
   *     support
   */
  public FeatureGate(ClusterStore store) {
    records = new Records<>(store, Collection.CLUSTER, FeatureRecord.class);
    int stored = read().value().level();
    require(
        stored <= FeatureLevel.SUPPORTED,
        "the cluster is at feature level %s, and this release supports only %s: run the newer"
            + " release again; the level cannot be lowered",
        stored,
        FeatureLevel.SUPPORTED);
  }

  /** As last read; it only rises. */
  public int level() {
    return level.get();
  }

  /** The level that a new cluster is still rising to, or 0. */
  public int pendingInitialLevel() {
    return initialLevel > level() ? initialLevel : 0;
  }

  /** The cluster has no node yet, and so no release to roll back to. */
  void startsAt(int initial) {
    initialLevel = initial;
  }

  /** Asks the store before it says no: another controller may just have raised the level. */
  public boolean reached(int wanted) {
    return level() >= wanted || read().value().level() >= wanted;
  }

  /**
   * Notes the highest level that a registering node supports.
   *
   * @throws RefusedException if the cluster is beyond it
   */
  public void admit(NodeId node, long instance, int supported) {
    if (supported < FeatureLevel.SUPPORTED && reached(supported + 1)) {
      throw new RefusedException(
          RefusedException.Kind.WRONG_STATE,
          "node %s supports feature level %d, and the cluster is at level %d: upgrade the node to"
              + " the controllers' release",
          node,
          supported,
          level());
    }
    nodes.put(node, new Support(instance, supported));
  }

  /** Forgets the nodes that no longer exist. */
  public void retainNodes(Predicate<NodeId> exists) {
    nodes.keySet().removeIf(exists.negate());
  }

  /** Empty if this process of the node has not registered with this controller. */
  public Optional<Integer> supportedBy(NodeId node, long instance) {
    return Optional.ofNullable(nodes.get(node))
        .filter(it -> it.instance() == instance)
        .map(Support::level);
  }

  Versioned<FeatureRecord> read() {
    return learn(
        records
            .get(KEY)
            .or(() -> records.create(KEY, FeatureRecord.INITIAL))
            .or(() -> records.get(KEY))
            .orElseThrow());
  }

  /** Does nothing if another controller wrote first. */
  void swap(Versioned<FeatureRecord> old, FeatureRecord next) {
    if (!next.equals(old.value())) {
      records.swap(old, next).ifPresent(this::learn);
    }
  }

  private Versioned<FeatureRecord> learn(Versioned<FeatureRecord> record) {
    int stored = record.value().level();
    if (level.getAndAccumulate(stored, Math::max) < stored) {
      log.info("cluster feature level is {}", stored);
    }
    return record;
  }
}
