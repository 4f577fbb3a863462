package io.ashlar.controller.state;

import io.ashlar.model.Snapshot;
import java.util.List;
import java.util.Optional;

/**
 * Snapshots that the replicas hold but a recovered record did not list. Any of them may be a
 * user's, so one is attributed only by evidence that has its volume, number and version.
 */
public final class RecoveredSnapshots {
  private RecoveredSnapshots() {}

  public static String name(int number) {
    return "recovered-" + number;
  }

  /** A snapshot that a user gave such a name has the coordinator that took it. */
  public static boolean isRecovered(VolumeSnapshot snapshot) {
    return !snapshot.hidden()
        && snapshot.coordinator() == 0
        && snapshot.name().equals(name(snapshot.number()));
  }

  public static List<VolumeSnapshot> of(VolumeRecord volume) {
    return volume.snapshots().all().stream().filter(RecoveredSnapshots::isRecovered).toList();
  }

  /**
   * Takes the names from a newer copy of the record, which puts a schedule's snapshots under its
   * retention again. A backup's snapshot waits for {@link #backupOf}: with its name it would be
   * deleted before the target is listed, and the next backup would be full.
   */
  public static VolumeRecord named(VolumeRecord volume, VolumeRecord saved) {
    SnapshotBook book = volume.snapshots();
    for (VolumeSnapshot nameless : of(volume)) {
      int number = nameless.number();
      Optional<VolumeSnapshot> original =
          saved
              .snapshots()
              .numbered(number)
              .filter(_ -> saved.id().equals(volume.id()))
              .filter(_ ->
                  saved.membership().snapshot(number).equals(volume.membership().snapshot(number)))
              .filter(it ->
                  !it.hidden()
                      && (!it.name().startsWith(BackupRecord.SNAPSHOT_PREFIX)
                          || RestoreChanges.fallbackName(volume).equals(Optional.of(it.name()))));
      if (original.isPresent() && book.named(original.get().name(), false).isEmpty()) {
        book = book.with(number, _ -> original.get());
      }
    }
    return volume.withSnapshots(book);
  }

  /** The backup for which a recovered snapshot was taken. A backup never reads a user's. */
  public static Optional<BackupRecord> backupOf(
      VolumeRecord volume, VolumeSnapshot snapshot, List<BackupRecord> backups) {
    return volume
        .membership()
        .snapshot(snapshot.number())
        .filter(_ -> isRecovered(snapshot))
        .flatMap(taken -> backups.stream().filter(it -> reads(it, volume, taken)).findFirst());
  }

  private static boolean reads(BackupRecord backup, VolumeRecord volume, Snapshot taken) {
    return backup.volumeId().equals(volume.id().value())
        && backup.snapshot() == taken.number()
        && backup.manifest().snapshot().version() == taken.version();
  }
}
