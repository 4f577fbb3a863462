package io.ashlar.controller.nodes;

import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.control.v1.PoolName;
import io.ashlar.controller.state.PoolState;
import io.ashlar.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;

/**
 * The pools that are about to fill, lie on a tmpfs or lack a disk, by the latest heartbeats. It
 * holds only nodes that have such a pool, so that a heartbeat need not visit all nodes.
 * Thread-safe.
 */
final class PoolNotices {
  private final Map<NodeId, List<PoolName>> filling = new ConcurrentSkipListMap<>();
  private final Map<NodeId, Set<String>> inMemory = new ConcurrentHashMap<>();
  private final Map<NodeId, Set<String>> withLostDisks = new ConcurrentHashMap<>();

  void report(NodeId node, HeartbeatRequest heartbeat) {
    List<PoolName> pools =
        ControlMapping.pools(heartbeat.getPoolsList()).stream()
            .filter(PoolState::isAboutToFill)
            .map(it -> PoolName.newBuilder().setNodeId(node.value()).setName(it.name()).build())
            .toList();
    filling.compute(node, (_, _) -> pools.isEmpty() ? null : pools);
    Set<String> onTmpfs = Set.copyOf(heartbeat.getPoolsInMemoryList());
    inMemory.compute(node, (_, _) -> onTmpfs.isEmpty() ? null : onTmpfs);
    Set<String> incomplete = Set.copyOf(heartbeat.getPoolsWithLostDisksList());
    withLostDisks.compute(node, (_, _) -> incomplete.isEmpty() ? null : incomplete);
  }

  void forget(NodeId node) {
    filling.remove(node);
    inMemory.remove(node);
    withLostDisks.remove(node);
  }

  boolean hasLostDisk(NodeId node, String pool) {
    return withLostDisks.getOrDefault(node, Set.of()).contains(pool);
  }

  List<PoolName> filling(Predicate<NodeId> reachable) {
    filling.keySet().removeIf(reachable.negate());
    return filling.values().stream().flatMap(List::stream).toList();
  }

  Set<String> inMemory(NodeId node) {
    return inMemory.getOrDefault(node, Set.of());
  }
}
