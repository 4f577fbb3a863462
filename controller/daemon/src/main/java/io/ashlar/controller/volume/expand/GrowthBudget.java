package io.ashlar.controller.volume.expand;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.placement.Candidate;
import io.ashlar.controller.placement.SpacePolicy;
import io.ashlar.controller.placement.space.PoolId;
import io.ashlar.controller.placement.space.SpaceView;
import io.ashlar.controller.state.PoolState;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.NodeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * By how much volumes may grow in their pools. A volume is thin, but growth that its pool cannot
 * hold would only turn a full file system into a full pool, which stops other volumes too.
 */
final class GrowthBudget {
  /** The tightest of a volume's pools. */
  record Headroom(long bytes, NodeId node) {}

  private final SpacePolicy policy;
  private final SpaceView space;
  private final Map<String, List<Candidate>> nodesByClass = new HashMap<>();
  private final Map<PoolId, Long> reservedBytes = new HashMap<>();

  GrowthBudget(Cluster cluster) {
    this.policy = cluster.placement().space();
    this.space = cluster.space().view();
  }

  /** Counts growth that was requested and is not in the volume's record yet. */
  void reserve(VolumeRecord volume, long bytes) {
    holders(volume).forEach(pool -> reservedBytes.merge(pool, Math.max(0, bytes), Long::sum));
  }

  /**
   * Empty if none of its pools is known.
   *
   * @param unusedBytes what the file system may still write without growing
   */
  Optional<Headroom> of(VolumeRecord volume, long unusedBytes) {
    return holders(volume).stream()
        .flatMap(held ->
            nodesByClass.computeIfAbsent(held.diskClass(), space::leftForMoves).stream()
                .filter(node -> node.id().equals(held.node())))
        .flatMap(node ->
            node
                .pool()
                .filter(pool -> pool.totalBytes() > 0)
                .map(pool -> headroom(node, pool, unusedBytes))
                .stream())
        .min(Comparator.comparingLong(Headroom::bytes));
  }

  private Headroom headroom(Candidate node, PoolState pool, long unusedBytes) {
    long free = pool.freeBytes() - policy.floorBytes(pool) - unusedBytes;
    long bytes =
        Math.min(free, policy.headroomBytes(node))
            - reservedBytes.getOrDefault(new PoolId(node.id(), pool.name()), 0L);
    return new Headroom(Math.max(0, bytes), node.id());
  }

  private static List<PoolId> holders(VolumeRecord volume) {
    return volume.replicas().stream().map(it -> new PoolId(it.node(), it.pool())).toList();
  }
}
