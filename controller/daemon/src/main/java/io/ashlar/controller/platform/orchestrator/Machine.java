package io.ashlar.controller.platform.orchestrator;

import java.util.Map;

/**
 * A node as the orchestrator sees it.
 *
 * @param cordoned by an operator or an autoscaler; the machine may be deleted next
 * @param drainProtected whether a drain has to wait for its replicas
 * @param quarantined whether a pod failover has closed it to new pods
 * @param declaredDisks its annotation {@link #DISKS}, which the node parses
 */
public record Machine(
    boolean ready,
    boolean cordoned,
    boolean drainProtected,
    boolean quarantined,
    Map<String, String> labels,
    String declaredDisks) {
  /** Node annotation that turns drain protection off for one node. */
  public static final String ALLOW_DRAIN = "ashlar.io/allow-drain";

  /** Node annotation that lists devices for the node's pools. */
  public static final String DISKS = "ashlar.io/disks";

  public Machine {
    labels = Map.copyOf(labels);
  }
}
