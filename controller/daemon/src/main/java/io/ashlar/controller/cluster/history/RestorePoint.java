package io.ashlar.controller.cluster.history;

import io.ashlar.backup.Lineage;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.SnapshotIds;
import io.ashlar.controller.state.SnapshotTerms;
import io.ashlar.controller.state.TrashEntry;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.model.VolumeId;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * A state of a volume that can be read again.
 *
 * @param id of the volume, snapshot or backup
 * @param number of the snapshot, which orders the points of a volume whatever the clocks did
 * @param millis no later write is in it
 */
public record RestorePoint(
    Kind kind,
    String id,
    String name,
    String volume,
    int number,
    long millis,
    Optional<BackupRecord> backup) {
  /** Of two with the same content, the later kind is cheaper to read. */
  public enum Kind {
    BACKUP,
    SNAPSHOT,
    TRASH,
    VOLUME
  }

  static final Comparator<RestorePoint> OLDEST_FIRST =
      Comparator.comparingInt(RestorePoint::number).thenComparing(RestorePoint::kind);

  public static RestorePoint of(BackupRecord backup) {
    return new RestorePoint(
        Kind.BACKUP,
        backup.id(),
        backup.manifest().name(),
        backup.volumeId(),
        backup.snapshot(),
        backup.createdMillis(),
        Optional.of(backup));
  }

  public static RestorePoint of(VolumeRecord volume, VolumeSnapshot snapshot) {
    return new RestorePoint(
        Kind.SNAPSHOT,
        SnapshotIds.of(volume.id(), snapshot.number()),
        snapshot.name(),
        volume.id().value(),
        snapshot.number(),
        snapshot.createdMillis(),
        Optional.empty());
  }

  /** The volume's last content. */
  public static RestorePoint of(VolumeRecord volume) {
    return new RestorePoint(
        volume.trashed() ? Kind.TRASH : Kind.VOLUME,
        volume.id().value(),
        volume.spec().name(),
        volume.id().value(),
        Lineage.EVERYTHING,
        volume.trash().map(TrashEntry::deletedMillis).orElse(Long.MAX_VALUE),
        Optional.empty());
  }

  /** That of its volume's lineage when the backup was made; 0 for other points. */
  public long sequence() {
    return backup.flatMap(it -> it.manifest().lineage()).map(Lineage::sequence).orElse(0L);
  }

  /** The name that the user gave: without the suffix that tells the members of a group apart. */
  public String groupName() {
    if (backup.isEmpty()) {
      return name.replace(SnapshotTerms.memberName("", new VolumeId(volume)), "");
    }
    return backup.get().groupName();
  }

  /** A snapshot that exists only for a backup or a standby. */
  public boolean isTemporary() {
    return kind == Kind.SNAPSHOT && name.startsWith(BackupRecord.SNAPSHOT_PREFIX);
  }

  /** Complete, and not known to be damaged. */
  public boolean isReadable() {
    return backup.map(BackupRecord::good).orElse(true);
  }

  public String describe() {
    Instant time = Instant.ofEpochSecond(millis / 1000);
    return switch (kind) {
      case BACKUP -> "backup %s of %s".formatted(id, time);
      case SNAPSHOT -> "snapshot %s of %s".formatted(name, time);
      case TRASH -> "volume %s, in the trash since %s".formatted(id, time);
      case VOLUME -> "volume " + id;
    };
  }
}
