package io.ashlar.controller.orchestrator;

import io.ashlar.model.NodeId;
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
}
