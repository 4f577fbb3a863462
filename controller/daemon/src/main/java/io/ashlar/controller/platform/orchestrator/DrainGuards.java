package io.ashlar.controller.platform.orchestrator;

import io.ashlar.model.NodeId;
import java.util.Optional;
import java.util.Set;

/** Per-node pods that cannot be evicted: a drain waits until the node's guard is removed. */
public interface DrainGuards {
  /** The nodes that have a guard, running or not. */
  Set<NodeId> nodes();

  /** Only a running guard blocks an eviction. */
  boolean isRunning(NodeId node);

  /**
   * Creates the guard if it is missing.
   *
   * @param mayReplace whether an outdated pod is replaced, which a waiting drain takes for an
   *     eviction
   */
  void ensure(NodeId node, boolean mayReplace);

  void remove(NodeId node);

  /**
   * Whether the guard has run since before the node was cordoned, so that no drain can have got
   * past it. A guard that was started later may be on a machine that is about to be deleted.
   */
  default boolean predatesCordon(NodeId node) {
    return false;
  }

  /**
   * The nodes whose guard a drain is trying to evict; empty if evictions cannot be observed. May
   * block.
   */
  default Optional<Set<NodeId>> evictions() {
    return Optional.empty();
  }

  /**
   * Removes a guard on the condition that others remain. Of two concurrent calls that rely on each
   * other's guard, at most one succeeds.
   *
   * @return false if the guard stays for now
   */
  default boolean release(NodeId node, Set<NodeId> reliedOn) {
    boolean remain = reliedOn.stream().allMatch(this::isRunning);
    if (remain) {
      remove(node);
    }
    return remain;
  }
}
