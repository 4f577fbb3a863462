package io.ashlar.controller.cluster.tenancy;

import io.ashlar.controller.cluster.history.Histories;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.SnapshotTerms;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What the tenants of one namespace may keep of the snapshots and backups that they request. Each
 * method refuses or returns. Pure.
 *
 * @param targets those that policies list; empty if none has a list
 */
public record TenantLimits(int snapshotsMax, int backupsMax, Optional<List<String>> targets) {
  public static final TenantLimits DEFAULT = new TenantLimits(100, 20, Optional.empty());

  /** The snapshots of schedules, backups and VolumeSnapshots, which their makers delete. */
  private static final Pattern MANAGED =
      Pattern.compile(
          "(%s|(group)?snapshot-[0-9a-f]{8}-[0-9a-f]{4}-).*|(?!before-rewind-).*-[0-9]{8}-[0-9]{6}(-[0-9a-f]{8}|@vol-.*)?"
              .formatted(BackupRecord.SNAPSHOT_PREFIX));

  /** Whether a tenant may take and delete a snapshot of this name. */
  public static boolean isManual(String snapshotName) {
    return !MANAGED.matcher(snapshotName).matches();
  }

  /** Admits a repeated request, which adds no snapshot. */
  public void admitSnapshot(VolumeRecord volume, String name) {
    if (!isManual(name)) {
      throw new RefusedException(
          RefusedException.Kind.INVALID,
          "'%s' is named like the snapshots of a schedule, a backup or a VolumeSnapshot: choose"
              + " another name",
          name);
    }
    String member = SnapshotTerms.memberName(name, volume.id());
    List<String> names =
        volume.snapshots().all().stream()
            .filter(it -> !it.hidden())
            .map(VolumeSnapshot::name)
            .filter(TenantLimits::isManual)
            .toList();
    if (names.size() >= snapshotsMax && !names.contains(name) && !names.contains(member)) {
      throw reached(volume, snapshotsMax, "snapshot", "maxSnapshots");
    }
  }

  /**
   * @param others how many other backups tenants have made of the volume's claim
   */
  public void admitBackup(VolumeRecord volume, long others) {
    if (others >= backupsMax) {
      throw reached(volume, backupsMax, "backup", "maxBackups");
    }
  }

  /**
   * The refusal is the same for a target that does not exist, so that a tenant learns no names.
   *
   * @param writable all that the cluster has
   */
  public String target(Optional<String> wanted, List<String> writable) {
    List<String> allowed =
        targets.orElse(writable.size() == 1 ? writable : List.of()).stream()
            .filter(writable::contains)
            .filter(it -> wanted.orElse(it).equals(it))
            .toList();
    if (allowed.size() > 1) {
      throw new RefusedException(
          RefusedException.Kind.INVALID, "name one of the targets %s", allowed);
    }
    if (allowed.isEmpty()) {
      throw new RefusedException(
              RefusedException.Kind.FORBIDDEN,
              "the namespace may not use %s",
              wanted.map("target '%s'"::formatted).orElse("any backup target"))
          .withRemedy(
              "Ask an administrator to add a target, or to list it for the namespace in an"
                  + " AshlarSchedulePolicy.");
    }
    return allowed.getFirst();
  }

  private static RefusedException reached(
      VolumeRecord volume, int limit, String kind, String field) {
    return new RefusedException(
            RefusedException.Kind.WRONG_STATE,
            "a tenant may keep %d %ss of claim %s",
            limit,
            kind,
            Histories.claimOf(volume))
        .withRemedy(
            "Delete one with 'ashlar %s delete', or ask an administrator to raise %s in an AshlarSchedulePolicy."
                .formatted(kind, field));
  }
}
