package io.ashlar.controller.platform.orchestrator;

import io.ashlar.model.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * A pod with claims that has not started.
 *
 * @param node empty until it is scheduled
 * @param sinceMillis when it was scheduled, or else created
 */
public record PendingPod(
    String namespace, String name, Optional<NodeId> node, List<String> claims, long sinceMillis) {

  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
