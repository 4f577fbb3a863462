package io.ashlar.controller.metadata.upgrade;

import static io.ashlar.model.Invariants.require;

import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.metadata.ClusterStore.Collection;
import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.FeatureRecord;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.model.FeatureLevel;
import io.ashlar.model.NodeId;
import java.util.List;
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
  private final AtomicInteger level = new AtomicInteger();
  private final Map<NodeId, Support> nodes = new ConcurrentHashMap<>();

  private record Support(long instance, int level) {}

  /**
   * @param maxLevel the operator's hold; a new cluster starts at the highest level that it allows
   * @param stoppedAt the level of an older cluster, with which the operator confirms that all its
   *     daemons have stopped; otherwise 0
   * @throws IllegalArgumentException if this release does not run at the cluster's level; nothing
   *     was written then
   */
  public FeatureGate(ClusterStore store, int maxLevel, int stoppedAt) {
    records = new Records<>(store, Collection.CLUSTER, FeatureRecord.class);
    // The nodes first: one that registers later finds the level stored.
    boolean isNew = store.list(Collection.NODES).entries().isEmpty();
    int stored = records.get(KEY).map(it -> it.value().level()).orElse(FeatureLevel.FIRST);
    require(
        stored <= FeatureLevel.SUPPORTED,
        "the cluster is at feature level %s, and this release supports only %s: run the newer"
            + " release again; the level cannot be lowered",
        stored,
        FeatureLevel.SUPPORTED);
    boolean isTooOld = stored < FeatureLevel.MINIMUM;
    if (isTooOld && !isNew && stoppedAt != stored) {
      throw new IllegalArgumentException(FeatureLevel.tooOld(stored));
    }
    int first =
        isNew && isTooOld ? Math.min(maxLevel, FeatureLevel.SUPPORTED) : FeatureLevel.MINIMUM;
    var _ = learn(atLeast(first));
  }

  /** As last read; it only rises. */
  public int level() {
    return level.get();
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

  /** Raises a store that has lost the level in force, as a restored one has. */
  Versioned<FeatureRecord> read() {
    return learn(atLeast(level()));
  }

  private Versioned<FeatureRecord> atLeast(int wanted) {
    FeatureRecord raised = new FeatureRecord(wanted, List.of());
    while (true) {
      Optional<Versioned<FeatureRecord>> stored = records.get(KEY);
      if (stored.isPresent() && stored.get().value().level() >= wanted) {
        return stored.get();
      }
      var _ = stored.isEmpty() ? records.create(KEY, raised) : records.swap(stored.get(), raised);
    }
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
