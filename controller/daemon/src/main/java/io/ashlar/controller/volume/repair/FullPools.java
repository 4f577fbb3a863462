package io.ashlar.controller.volume.repair;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.placement.PoolUsage;
import io.ashlar.controller.placement.space.PoolId;
import io.ashlar.controller.state.PoolState;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import java.util.Optional;

/** The pools in which a repair's writes would fail. After its snapshot, each needs new space. */
final class FullPools {
  /** The largest journal, twice. A large pool that is almost full still has that much. */
  private static final long FREE_BYTES_MIN = 4L << 30;

  private FullPools() {}

  /** Names the first that holds an in-sync replica, with what to do. */
  static Optional<String> describe(Cluster cluster, VolumeRecord volume) {
    for (Member member : volume.replicas()) {
      Optional<NodeStatus> node = cluster.nodes().find(member.node());
      if (member.inSync()
          && node.isPresent()
          && node.get().reachable()
          && PoolUsage.ALMOST_FULL.isReached(node.get().inClass(member.pool()))
          && freeBytes(node.get(), member) < FREE_BYTES_MIN) {
        return Optional.of(
            "the pool of node %s is full: delete snapshots or volumes, or add a disk"
                .formatted(new PoolId(member.node(), member.pool())));
      }
    }
    return Optional.empty();
  }

  private static long freeBytes(NodeStatus node, Member member) {
    return node.inClass(member.pool()).record().pools().stream()
        .mapToLong(PoolState::freeBytes)
        .sum();
  }
}
