package io.ashlar.controller.failover;

/** How far the orchestrator agrees that a node without an Ashlar heartbeat is lost. */
public enum NodeLoss {
  /** It has stopped renewing its lease, but still counts as ready. */
  LEASE_STALE,
  /** It is not ready, or was deleted. */
  NOT_READY,
  /** It is ready, but cut off from the other nodes. */
  CUT_OFF
}
