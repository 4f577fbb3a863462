package io.ashlar.controller.status;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.placement.space.PoolId;
import io.ashlar.controller.placement.space.ReplicaSizes;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.ByteSizes;
import io.ashlar.model.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Names the volumes that hold the most of a pool. */
record LargestVolumes(Cluster cluster, Function<VolumeRecord, String> name) {
  private static final int NAMED_MAX = 3;

  private record Holder(VolumeRecord volume, ReplicaSizes.Size size) {
    long bytes() {
      return size.atMostBytes();
    }
  }

  /** A sentence with a leading space; empty if no node has reported a size. */
  String in(PoolId pool) {
    ReplicaSizes sizes = ReplicaSizes.observedBy(cluster.nodes());
    List<Holder> holders = new ArrayList<>();
    for (Versioned<VolumeRecord> stored : cluster.volumesOn(pool.node())) {
      VolumeRecord volume = stored.value();
      for (Member member : volume.replicas()) {
        Optional<ReplicaSizes.Size> size = sizes.of(member, volume.id());
        if (size.isPresent() && size.get().atMostBytes() > 0 && PoolId.of(member).equals(pool)) {
          holders.add(new Holder(volume, size.get()));
        }
      }
    }
    if (holders.isEmpty()) {
      return "";
    }
    return holders.stream()
        .sorted(Comparator.comparingLong(Holder::bytes).reversed())
        .limit(NAMED_MAX)
        .map(this::describe)
        .collect(Collectors.joining(", ", " Its largest volumes, with their snapshots: ", "."));
  }

  private String describe(Holder holder) {
    String text = ByteSizes.roundedUp(holder.bytes());
    if (holder.size.snapshotBytes() > 0) {
      text +=
          ", of which %s only in snapshots"
              .formatted(ByteSizes.roundedUp(holder.size.snapshotBytes()));
    }
    if (holder.volume.trashed()) {
      text += ", in the trash";
    }
    return "%s (%s)".formatted(name.apply(holder.volume), text);
  }
}
