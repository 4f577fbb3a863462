package io.ashlar.controller.internal.space;

import io.ashlar.controller.placement.PlacementRequest;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSpec;
import io.ashlar.controller.state.internal.MemberGroup;
import io.ashlar.controller.store.CachedRecords;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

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

  /**
   * The request for a member's only replica, if it is to avoid the nodes and domains of the others.
   * Empty if there are none.
   */
  public Optional<PlacementRequest> apart(VolumeSpec spec, PlacementRequest request) {
    Set<NodeId> taken = new HashSet<>();
    for (Versioned<VolumeRecord> other :
        MemberGroup.of(spec).map(volumes::withTerm).orElse(List.of())) {
      if (!other.value().spec().name().equals(spec.name())) {
        other.value().replicas().forEach(it -> taken.add(it.node()));
      }
    }
    if (taken.isEmpty()) {
      return Optional.empty();
    }
    taken.addAll(request.holders());
    // Only the pod's own node outranks another domain.
    Map<String, String> local =
        request.preferred().isEmpty() ? Map.of() : request.preferred().getFirst();
    return Optional.of(
        new PlacementRequest(
            1, request.sizeBytes(), taken, request.excluded(), List.of(local), request.rules()));
  }

  /** Once for each replica, also for one that is being moved there. */
  public static List<NodeId> nodesOf(List<VolumeRecord> siblings) {
    return siblings.stream().flatMap(it -> it.replicas().stream()).map(Member::node).toList();
  }
}
