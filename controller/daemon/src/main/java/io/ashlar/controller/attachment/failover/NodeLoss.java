package io.ashlar.controller.attachment.failover;

/** How far the orchestrator agrees that a node without an Ashlar heartbeat is lost. */
public enum NodeLoss {
  /** It still counts as ready, but may be gone. Only pods that ask for a fast failover move. */
  LEASE_STALE,
  /** It is not ready, or was deleted. */
  NOT_READY,
  /** It is ready, but cut off from the other nodes. */
  CUT_OFF,
  /**
   * It still counts as ready, but has stopped renewing its lease, and its kernel ignores its peers.
   */
  SILENT
}
