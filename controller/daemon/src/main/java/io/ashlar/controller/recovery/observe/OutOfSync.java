package io.ashlar.controller.recovery.observe;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.metadata.CachedRecords;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The volumes with replicas that are out of sync, by the nodes of those replicas. While the records
 * are unchanged, those that wait for an unreachable node cost nothing. Use it from one thread.
 */
public final class OutOfSync {
  private static final Predicate<VolumeRecord> ANY_REPLICA =
      volume -> volume.replicas().stream().anyMatch(it -> !it.inSync());

  private final CachedRecords<VolumeRecord> cache;
  private final Map<NodeId, List<Versioned<VolumeRecord>>> byNode = new HashMap<>();
  private List<Versioned<VolumeRecord>> grouped = List.of();

  public OutOfSync(Cluster cluster) {
    cache = cluster.volumes().cached();
  }

  public boolean isAnyOn(Predicate<NodeId> nodes) {
    return byNode().keySet().stream().anyMatch(nodes);
  }

  /** In key order. */
  public List<VolumeRecord> on(Predicate<NodeId> nodes) {
    SortedMap<String, VolumeRecord> found = new TreeMap<>();
    byNode()
        .forEach((node, volumes) -> {
          if (nodes.test(node)) {
            volumes.forEach(it -> found.put(it.key(), it.value()));
          }
        });
    return List.copyOf(found.values());
  }

  private Map<NodeId, List<Versioned<VolumeRecord>>> byNode() {
    List<Versioned<VolumeRecord>> volumes = cache.where(ANY_REPLICA);
    if (!volumes.equals(grouped)) { // an unchanged cache returns the same list
      byNode.clear();
      for (Versioned<VolumeRecord> volume : volumes) {
        volume.value().replicas().stream()
            .filter(it -> !it.inSync())
            .forEach(it -> byNode.computeIfAbsent(it.node(), _ -> new ArrayList<>()).add(volume));
      }
    }
    grouped = volumes;
    return byNode;
  }
}
