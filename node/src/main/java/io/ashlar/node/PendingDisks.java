package io.ashlar.node;

import io.ashlar.node.agent.ControllerClient;
import io.ashlar.node.pool.DiskOpening;
import io.ashlar.node.pool.NodeDisks;
import io.ashlar.node.pool.Opening;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/**
 * Opens the data disks as soon as the cluster's id is known. After a restart that is at once, so
 * the disks are read while TLS is set up. A new node has to register first.
 */
final class PendingDisks {
  record Opened(String clusterId, NodeDisks disks) {}

  private final NodeResources node;
  private final Optional<Opening<Opened>> opening;

  PendingDisks(NodeResources node) throws IOException {
    this.node = node;
    this.opening = node.stateDir.cluster().map(id -> Opening.begin("disk-opening", () -> open(id)));
  }

  Opened await(ControllerClient controller) throws IOException, InterruptedException {
    return opening.isPresent() ? opening.get().result() : open(awaitClusterId(controller));
  }

  private String awaitClusterId(ControllerClient controller)
      throws IOException, InterruptedException {
    try {
      String id = controller.clusterId().get();
      node.stateDir.keepCluster(id);
      return id;
    } catch (ExecutionException e) {
      throw new IOException("cannot learn the cluster's id", e);
    }
  }

  private Opened open(String clusterId) throws IOException, InterruptedException {
    NodeConfig config = node.config;
    DiskOpening disks =
        new DiskOpening(
            config.stateDir(),
            config.disks(),
            new DiskOpening.Owner(clusterId, config.node(), EngineSampler.POOL),
            node.rng::nextLong,
            node.payloads,
            node.storeLoop,
            node.memory,
            node.level::current);
    return new Opened(clusterId, disks.open());
  }
}
