package io.ashlar.controller.placement;

import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.model.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Finds the node that runs the cluster's only API server. No eviction can be recorded while it is
 * down, so every volume with a replica there stalls, wherever its pod runs. Pure.
 */
public final class SoleApiServer {
  public static final String LABEL = "node-role.kubernetes.io/control-plane";

  private SoleApiServer() {}

  public static Optional<NodeId> among(Collection<Candidate> candidates) {
    List<NodeId> servers =
        candidates.stream().filter(it -> isServer(it.node())).map(Candidate::id).limit(2).toList();
    return servers.size() == 1 ? Optional.of(servers.getFirst()) : Optional.empty();
  }

  private static boolean isServer(NodeStatus node) {
    return node.labels().containsKey(LABEL);
  }
}
