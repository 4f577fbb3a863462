package io.ashlar.controller.placement.space;

import io.ashlar.controller.directory.NodeDirectory;
import io.ashlar.controller.directory.health.ObservedReplica;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The sizes of replicas as their nodes last reported them. */
@FunctionalInterface
public interface ReplicaSizes {
  /**
   * @param storedBytes the volume's blocks, after compression
   * @param snapshotBytes blocks that only snapshots hold, after compression
   * @param mappedBytes the volume's blocks, before compression
   */
  record Size(long storedBytes, long snapshotBytes, long mappedBytes) {
    public long atMostBytes() {
      return storedBytes + snapshotBytes;
    }

    /** Snapshots count only where there is no sign of compression. */
    long atLeastBytes() {
      return storedBytes >= mappedBytes && mappedBytes > 0 ? atMostBytes() : storedBytes;
    }
  }

  static ReplicaSizes observedBy(NodeDirectory nodes) {
    return observedBy(nodes, ObservedReplica::snapshotStoredBytes);
  }

  /** Counts snapshots before compression, as the API's released fields do. */
  static ReplicaSizes withUncompressedSnapshots(NodeDirectory nodes) {
    return observedBy(nodes, ObservedReplica::snapshotBytes);
  }

  private static ReplicaSizes observedBy(
      NodeDirectory nodes, ToLongFunction<ObservedReplica> snapshotBytes) {
    Function<ObservedReplica, Size> size =
        it -> new Size(it.storedBytes(), snapshotBytes.applyAsLong(it), it.mappedBytes());
    return new ReplicaSizes() {
      @Override
      public Optional<Size> of(NodeId node, VolumeId volume) {
        return nodes.observations().replica(node.value(), volume.value()).map(size);
      }

      @Override
      public Optional<Size> of(Member member, VolumeId volume) {
        return nodes.observations().replica(member, volume).map(size);
      }
    };
  }

  /** Tells apart two replicas in different disk classes of one node. */
  default Optional<Size> of(Member member, VolumeId volume) {
    return of(member.node(), volume);
  }

  /** Empty if the node has not reported the replica. */
  Optional<Size> of(NodeId node, VolumeId volume);
}
