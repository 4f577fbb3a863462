package io.ashlar.controller.directory.health;

import io.ashlar.model.Member;
import io.ashlar.model.NodeId;

/** What a controller knows of a node apart from its replicas. */
public interface NodeLiveness {
  boolean isReachable(NodeId node);

  /** Removed from the orchestrator, and not expected to return. */
  boolean isDeleted(NodeId node);

  /** Whether the replica was deleted with its node. */
  boolean isGone(Member member);

  /** Whether the replica's pool has a failed or missing disk that no operator has given up. */
  boolean awaitsDisk(Member member);
}
