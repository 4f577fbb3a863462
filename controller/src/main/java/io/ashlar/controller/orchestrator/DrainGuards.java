package io.ashlar.controller.orchestrator;

import io.ashlar.model.NodeId;
import java.util.Set;

/** Per-node pods that cannot be evicted: a drain waits until the node's guard is removed. */
public interface DrainGuards {
  /** The nodes that have a guard, running or not. */
  Set<NodeId> nodes();

  /** Only a running guard blocks an eviction. */
  boolean isRunning(NodeId node);

  /** Creates or updates the guard; free if it is current. */
  void ensure(NodeId node);

  void remove(NodeId node);
}
