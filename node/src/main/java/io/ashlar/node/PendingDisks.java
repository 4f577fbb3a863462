package io.ashlar.node;

import io.ashlar.model.internal.DiskClass;
import io.ashlar.node.agent.ControllerClient;
import io.ashlar.node.pool.DiskOpening;
import io.ashlar.node.pool.NodeDisks;
import io.ashlar.node.pool.Opening;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;

/**
 * Opens the data disks as soon as the cluster's id is known. After a restart that is at once, so
 * the disks are read while TLS is set up. A new node has to register first.
 */
final class PendingDisks {
  /**
   * @param pools by disk class
   * @param postponed new classes, which wait for the feature level
   */
  record Opened(
      String clusterId, Map<String, NodeDisks> pools, Map<String, DiskOpening> postponed) {}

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
    Map<String, DiskOpening> located =
        opening(node, clusterId, DiskClass.DEFAULT)
            .withOtherClasses(name -> opening(node, clusterId, name));
    Map<String, DiskOpening> postponed = new TreeMap<>();
    Map<String, Opening<NodeDisks>> pending = new TreeMap<>();
    for (Map.Entry<String, DiskOpening> each : located.entrySet()) {
      String name = each.getKey();
      // A class that has a disk proves the level, even if the state directory was lost.
      if (!name.equals(DiskClass.DEFAULT)
          && each.getValue().isNew()
          && node.level.current() < DiskClass.LEVEL) {
        postponed.put(name, each.getValue());
      } else {
        node.directories.create(name);
        pending.put(name, Opening.begin("pool-opening", each.getValue()::open));
      }
    }
    Map<String, NodeDisks> pools = new TreeMap<>();
    for (Map.Entry<String, Opening<NodeDisks>> each : pending.entrySet()) {
      pools.put(each.getKey(), each.getValue().result());
    }
    requireOneWorks(pools.values());
    return new Opened(clusterId, pools, postponed);
  }

  /** As with one class, a node that can open none of its disks has probably lost a mount. */
  private static void requireOneWorks(Collection<NodeDisks> pools) throws IOException {
    Optional<IOException> refusal = pools.stream().flatMap(it -> it.refusal().stream()).findFirst();
    if (refusal.isPresent()
        && pools.stream().allMatch(it -> it.refusal().isPresent() || it.isComputeOnly())) {
      throw refusal.get();
    }
  }

  static DiskOpening opening(NodeResources node, String clusterId, String diskClass) {
    NodeResources.Store store = node.store(diskClass);
    return new DiskOpening(
        node.directories.of(diskClass),
        node.config.disks(),
        new DiskOpening.Owner(clusterId, node.config.node(), diskClass),
        node.rng::nextLong,
        store.home().pool(),
        store.home().loop(),
        store.memory(),
        node.level::current);
  }
}
