package io.ashlar.controller.csi;

import com.google.protobuf.Timestamp;
import io.ashlar.controller.cluster.request.Checks;
import io.ashlar.controller.snapshot.TakenSnapshot;
import io.ashlar.csi.v1.Snapshot;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Snapshots as CSI messages. */
final class SnapshotMessages {
  /** What {@code --extra-create-metadata} of external-snapshotter adds. */
  private static final String METADATA_PREFIX = "csi.storage.k8s.io/";

  /** A field of the class, which Kubernetes' own tests write among its parameters, too. */
  private static final String DELETION_POLICY = "deletionPolicy";

  private SnapshotMessages() {}

  static Snapshot of(TakenSnapshot taken) {
    Instant created = Instant.ofEpochMilli(taken.snapshot().createdMillis());
    return Snapshot.newBuilder()
        .setSnapshotId(taken.id())
        .setSourceVolumeId(taken.volume().id().value())
        .setSizeBytes(taken.snapshot().restoreBytes())
        .setCreationTime(
            Timestamp.newBuilder().setSeconds(created.getEpochSecond()).setNanos(created.getNano()))
        .setReadyToUse(true)
        .setGroupSnapshotId(taken.snapshot().group())
        .build();
  }

  /**
   * Without the group. Given one, csi-snapshotter never deletes a pre-provisioned snapshot, and
   * that is how Velero deletes the members of a group.
   */
  static Snapshot listed(TakenSnapshot taken) {
    return of(taken).toBuilder().clearGroupSnapshotId().build();
  }

  /** The filter of ListSnapshots. An empty id matches all. */
  static Predicate<TakenSnapshot> filter(String volumeId, String snapshotId) {
    return taken ->
        (volumeId.isEmpty() || taken.volume().id().value().equals(volumeId))
            && (snapshotId.isEmpty() || taken.id().equals(snapshotId));
  }

  static void requireNoParameters(Map<String, String> parameters) {
    List<String> unknown =
        parameters.keySet().stream()
            .filter(name -> !name.startsWith(METADATA_PREFIX) && !name.equals(DELETION_POLICY))
            .sorted()
            .toList();
    if (!unknown.isEmpty()) {
      throw Checks.invalid(
          "unknown snapshot parameters %s: the only one is %s, and groups have none",
          unknown, BackupHandler.TARGET);
    }
  }
}
