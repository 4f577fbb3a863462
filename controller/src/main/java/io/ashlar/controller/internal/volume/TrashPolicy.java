package io.ashlar.controller.internal.volume;

import io.ashlar.controller.internal.ports.ClaimObjects;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.RestoreChanges;
import io.ashlar.controller.state.internal.TrashEntry;
import io.ashlar.model.Durations;
import io.ashlar.model.VolumeParameter;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether a deleted volume goes to the trash.
 *
 * @param keepDeleted for volumes without the parameter; zero for no trash
 * @param claims empty without an orchestrator
 */
public record TrashPolicy(Duration keepDeleted, Optional<ClaimObjects> claims) {
  public static final TrashPolicy OFF = new TrashPolicy(Duration.ZERO, Optional.empty());

  /** Empty if the volume is deleted at once. An unfinished restore holds nothing but a backup. */
  Optional<TrashEntry> entryFor(Cluster cluster, VolumeRecord volume) {
    String own = VolumeParameter.KEEP_DELETED.in(volume.spec().settings());
    Duration keep = own.isEmpty() ? keepDeleted : Durations.parse(own);
    if (keep.isZero()
        || !volume.visible()
        || RestoreChanges.isScratch(volume)
        || RestoreChanges.active(volume).filter(it -> !it.wasPrimary()).isPresent()) {
      return Optional.empty();
    }
    if (!cluster.volumes().allowsLevel(TrashEntry.LEVEL)) {
      throw new RefusedException(
          RefusedException.Kind.WRONG_STATE,
          "volume %s belongs in the trash, which needs feature level %d: finish the upgrade"
              + " ('ashlar cluster get' shows what it waits for), or set its keep-deleted to 0",
          volume.id(),
          TrashEntry.LEVEL);
    }
    long now = cluster.nodes().time().latestMillis();
    return Optional.of(
        new TrashEntry(
            now, now + keep.toMillis(), false, claims.flatMap(it -> it.templateOf(volume))));
  }
}
