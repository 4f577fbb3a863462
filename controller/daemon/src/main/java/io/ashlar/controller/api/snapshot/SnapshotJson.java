package io.ashlar.controller.api.snapshot;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ashlar.controller.snapshot.SnapshotService;
import io.ashlar.controller.snapshot.TakenSnapshot;
import io.ashlar.controller.state.RecoveredSnapshots;
import io.ashlar.controller.volume.ClaimName;
import io.ashlar.controller.volume.VolumeLookup;
import java.time.Instant;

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
        volumes.claim(taken.volume()).orElse(null),
        RecoveredSnapshots.isRecovered(taken.snapshot()) ? true : null,
        snapshots.reclaimableBytes(taken).orElse(null));
  }
}
