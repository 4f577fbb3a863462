package io.ashlar.controller.cluster.history;

import io.ashlar.backup.Manifest;
import io.ashlar.controller.state.ClaimState;
import io.ashlar.controller.state.VolumeHistory;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.labels.ClaimMetadata;
import io.ashlar.model.VolumeParameter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Finds the data that a claim left behind when it was deleted and created again with a new volume,
 * as a StatefulSet or a GitOps tool does. Pure.
 */
public record EmptyStarts(ClaimHistory history) {
  private static final Comparator<Branch> OLDEST_FIRST =
      Comparator.comparingLong((Branch it) -> it.lineage().sequence())
          .thenComparingLong(Branch::tipMillis);

  /**
   * The earlier volumes whose data this one lacks although no user chose that, oldest first. All
   * but the first began without their predecessor's data too.
   */
  public List<Branch> passedOverBy(Branch latest) {
    List<Branch> earlier =
        history.branches().stream()
            .filter(it -> !it.volume().equals(latest.volume()))
            .filter(it -> it.lineage().cluster().equals(latest.lineage().cluster()))
            .filter(EmptyStarts::isRestorable)
            .sorted(OLDEST_FIRST)
            .toList();
    List<Branch> passedOver = new ArrayList<>();
    Branch successor = latest;
    for (Branch predecessor : earlier.reversed()) {
      if (!startedWithout(successor, predecessor)) {
        break;
      }
      passedOver.addFirst(predecessor);
      successor = predecessor;
    }
    return passedOver;
  }

  /** Snapshots alone are also left of a volume that was deleted for good, or has another claim. */
  private static boolean isRestorable(Branch branch) {
    return branch.points().stream().anyMatch(it -> it.kind() != RestorePoint.Kind.SNAPSHOT);
  }

  private boolean startedWithout(Branch branch, Branch predecessor) {
    // Its predecessor knows a volume that a user has brought back.
    if (!branch.lineage().predecessor().isEmpty() || predecessor.lineage().knows(branch.volume())) {
      return false;
    }
    if (branch.record().isEmpty()) {
      return branch.lineage().knows(predecessor.volume())
          && branch.backups().noneMatch(it -> asksToStartEmpty(it.manifest().volume()));
    }
    VolumeRecord volume = branch.record().get();
    boolean filled =
        volume.spec().restore().isPresent()
            || VolumeHistory.of(volume).formerClaim().isPresent()
            || volume.source().flatMap(it -> history.branch(it.volume().value())).isPresent();
    return !filled
        && !asksToStartEmpty(volume.spec().parameters())
        && !asksToStartEmpty(volume.spec().claim().map(ClaimState::labels).orElse(Map.of()));
  }

  private static boolean asksToStartEmpty(Manifest.Volume volume) {
    return asksToStartEmpty(volume.parameters())
        || asksToStartEmpty(volume.claimMetadata().map(ClaimMetadata::labels).orElse(Map.of()));
  }

  private static boolean asksToStartEmpty(Map<String, String> settings) {
    return "none".equals(settings.get(VolumeParameter.RESTORE_FROM.key()));
  }
}
