package io.ashlar.controller.state;

import io.ashlar.model.StoredAs;
import java.util.Comparator;
import java.util.Optional;

/**
 * Marks a deleted volume that can still be restored. Its replicas are still repaired and moved.
 *
 * @param held only an operator purges it: its restore is unfinished, or may have been forgotten
 *     with a lost metadata store
 * @param claim empty if it had no PersistentVolume
 */
public record TrashEntry(
    @StoredAs("deletedMillis") long deletedMillis,
    @StoredAs("expiresMillis") long expiresMillis,
    @StoredAs("held") boolean held,
    @StoredAs("claim") Optional<ClaimTemplate> claim) {

  /** The index term of the volumes in the trash. */
  public static final String TERM = "trash/";

  public static final Comparator<VolumeRecord> OLDEST_FIRST =
      Comparator.<VolumeRecord>comparingLong(it -> it.trash().orElseThrow().deletedMillis())
          .thenComparing(it -> it.id().value());

  public TrashEntry expiringAt(long millis) {
    return new TrashEntry(deletedMillis, millis, held, claim);
  }

  public TrashEntry withHold() {
    return new TrashEntry(deletedMillis, expiresMillis, true, claim);
  }

  /** The former claim, or else the volume's own name. */
  public static String displayName(VolumeRecord volume) {
    return volume
        .trash()
        .flatMap(TrashEntry::claim)
        .map(ClaimTemplate::qualifiedName)
        .orElse(volume.spec().name());
  }

  /** Whether the volume is in the trash, and Ashlar may purge it by itself. */
  public static boolean isUnheld(VolumeRecord volume) {
    return volume.trashed() && !volume.trash().orElseThrow().held();
  }

  /**
   * Whether the volume gives way to live ones. Snapshots outlive their volume and keep its
   * replicas, so purging one that has any would free nothing.
   */
  public static boolean yields(VolumeRecord volume) {
    return isUnheld(volume) && volume.snapshots().all().isEmpty();
  }

  /** Deleted as it would have been without the trash: snapshots keep its replicas. */
  public static VolumeRecord purged(VolumeRecord volume) {
    return volume.trashed()
        ? SnapshotChanges.sourceDeleted(volume.withTrash(Optional.empty()))
        : volume;
  }

  /** After a metadata recovery: the volume may have been restored since this record was written. */
  public static VolumeRecord recovered(VolumeRecord volume) {
    boolean detached = !volume.membership().inUse();
    return volume.withTrash(volume.trash().filter(_ -> detached).map(TrashEntry::withHold));
  }

  /** Pending snapshots are given up, as they are without the trash. */
  public VolumeRecord appliedTo(VolumeRecord volume) {
    return volume
        .withTrash(Optional.of(this))
        .withSnapshots(volume.snapshots().only(it -> SnapshotChanges.isTaken(volume, it)));
  }
}
