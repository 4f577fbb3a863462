package io.ashlar.controller.api.snapshot;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ashlar.controller.snapshot.SnapshotService;
import io.ashlar.controller.snapshot.TakenSnapshot;
import io.ashlar.controller.state.RecoveredSnapshots;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.volume.ClaimName;
import io.ashlar.controller.volume.VolumeLookup;
import java.time.Instant;
import java.util.Optional;

/**
 * A snapshot as the API shows it; snapshots.yaml says what the fields mean.
 *
 * @param group null if it was taken by itself
 * @param recovered true or null
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record SnapshotJson(
    String id,
    String name,
    String volume,
    String volumeName,
    boolean volumeDeleted,
    long sizeBytes,
    String created,
    String group,
    String groupName,
    ClaimName claim,
    Boolean recovered,
    Long reclaimableBytes) {

  static SnapshotJson of(TakenSnapshot taken, VolumeLookup volumes, SnapshotService snapshots) {
    return new SnapshotJson(
        taken.id(),
        taken.snapshot().name(),
        taken.volume().id().value(),
        taken.volume().spec().name(),
        taken.volume().deleted(),
        taken.snapshot().sizeBytes(),
        Instant.ofEpochMilli(taken.snapshot().createdMillis()).toString(),
        taken.snapshot().isOfGroup() ? taken.snapshot().group() : null,
        taken.groupName().orElse(null),
        claimOf(taken.volume(), volumes).orElse(null),
        RecoveredSnapshots.isRecovered(taken.snapshot()) ? true : null,
        snapshots.reclaimableBytes(taken).orElse(null));
  }

  /** A deleted volume's snapshots still belong to the claim that it had. */
  private static Optional<ClaimName> claimOf(VolumeRecord volume, VolumeLookup volumes) {
    return volume.deleted()
        ? volume.spec().claim().map(it -> new ClaimName(it.namespace(), it.name()))
        : volumes.claim(volume);
  }
}
