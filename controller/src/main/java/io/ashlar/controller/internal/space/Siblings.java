package io.ashlar.controller.internal.space;

import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.internal.MemberGroup;
import io.ashlar.controller.store.CachedRecords;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.util.List;
import java.util.Optional;

/** The other members of a volume's {@link MemberGroup}, from the cache. */
public record Siblings(CachedRecords<VolumeRecord> volumes) {
  public List<VolumeRecord> of(VolumeRecord volume) {
    Optional<String> group = MemberGroup.of(volume);
    if (group.isEmpty()) {
      return List.of();
    }
    return volumes.withTerm(group.get()).stream()
        .map(Versioned::value)
        .filter(it -> !it.id().equals(volume.id()))
        .toList();
  }

  /** Once for each replica, also for one that is being moved there. */
  public static List<NodeId> nodesOf(List<VolumeRecord> siblings) {
    return siblings.stream().flatMap(it -> it.replicas().stream()).map(Member::node).toList();
  }
}
