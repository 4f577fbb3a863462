package io.ashlar.controller.protection.backup;

import io.ashlar.backup.Manifest;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.history.DeletionGate;
import io.ashlar.controller.cluster.history.RestorePoint;
import io.ashlar.controller.cluster.request.Deadline;
import io.ashlar.controller.cluster.request.VolumeRecords;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.protection.hook.Hooks;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.repository.Manifests;
import io.ashlar.controller.protection.standby.follow.MirrorHolds;
import io.ashlar.controller.snapshot.GroupSnapshotService;
import io.ashlar.controller.snapshot.SnapshotService;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.BackupRecord.Phase;
import io.ashlar.controller.state.RecoveredSnapshots;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.SnapshotIds;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Takes the snapshots that backups read, and deletes them once no backup or standby needs them. */
public final class BackupSnapshots {
  private static final Pattern OURS =
      Pattern.compile(BackupRecord.SNAPSHOT_PREFIX + "[0-9a-f]{16}(@vol-.*)?");
  private static final Duration GROUP_TIMEOUT = Duration.ofMinutes(2);

  private final Cluster cluster;
  private final BackupRecords catalog;
  private final VolumeRecords records;
  private final SnapshotService snapshotService;
  private final GroupSnapshotService groupSnapshots;
  private final Supplier<Deadline> deadlines;
  private final MirrorHolds mirrorHolds;

  /** The names of the snapshots whose backups are about to be recorded, and since when. */
  private final Map<String, Long> reservedNanos = new ConcurrentHashMap<>();

  /** Bounds the syncs and store writes when many schedules fall due together. */
  private final Semaphore taking = new Semaphore(4, true);

  public BackupSnapshots(
      Cluster cluster,
      BackupRecords catalog,
      VolumeRecords records,
      SnapshotService snapshotService,
      GroupSnapshotService groupSnapshots,
      Supplier<Deadline> deadlines,
      MirrorHolds mirrorHolds) {
    this.mirrorHolds = mirrorHolds;
    this.cluster = cluster;
    this.catalog = catalog;
    this.records = records;
    this.snapshotService = snapshotService;
    this.groupSnapshots = groupSnapshots;
    this.deadlines = deadlines;
  }

  /** Empty while it waits for the rest of its group. */
  public Optional<Manifest.Point> take(BackupRecord backup) {
    Optional<Manifest.Point> taken = find(backup);
    if (taken.isPresent()) {
      return taken;
    }
    List<BackupRecord> group = catalog.groupOf(backup);
    if (group.size() != backup.manifest().groupSize()) {
      if (cluster.platform().epochMillis() - backup.createdMillis() > GROUP_TIMEOUT.toMillis()) {
        throw new RefusedException(Kind.WRONG_STATE, "other backups of its group are missing");
      }
    } else if (group.stream()
        .filter(it -> it.phase() == Phase.PENDING)
        .limit(1)
        .allMatch(it -> it.id().equals(backup.id()))) {
      take(backup.manifest().group(), group.stream().map(BackupRecord::volumeId).toList());
    }
    return find(backup);
  }

  /** Idempotent by name. */
  public void take(String name, List<String> volumeIds) {
    taking.acquireUninterruptibly();
    try {
      if (volumeIds.size() == 1) {
        snapshotService.create(volumeIds.getFirst(), name, deadlines.get());
      } else {
        // The groups of one run share its name.
        groupSnapshots.create(
            name, volumeIds, it -> volumeIds.contains(it.id().value()), deadlines.get());
      }
    } finally {
      taking.release();
    }
  }

  /** Keeps the snapshots of this name although no backup has them yet. It lapses by itself. */
  public void reserve(String name) {
    reservedNanos.keySet().removeIf(it -> !isReserved(it));
    reservedNanos.put(name, cluster.platform().nanos());
  }

  public void unreserve(String name) {
    reservedNanos.remove(name);
  }

  private boolean isReserved(String name) {
    Long since = reservedNanos.get(name);
    return since != null && cluster.platform().nanos() - since < Hooks.RUN_LIFE.toNanos();
  }

  private Optional<Manifest.Point> find(BackupRecord backup) {
    return records
        .find(backup.volumeId())
        .map(Versioned::value)
        .flatMap(volume ->
            SnapshotChanges.taken(volume, backup.snapshotName(), false)
                .map(it -> Manifests.point(volume, it)));
  }

  public List<VolumeSnapshot> unneeded(VolumeRecord volume) {
    List<VolumeSnapshot> ours =
        volume.snapshots().all().stream()
            .filter(it -> !it.hidden() && OURS.matcher(originalName(volume, it)).matches())
            .filter(it -> !isReserved(it.name().split("@")[0]))
            .toList();
    if (ours.isEmpty()) {
      return ours;
    }
    Set<String> needed = new HashSet<>();
    List<BackupRecord> backups = catalog.ofVolume(volume.id().value());
    backups.stream()
        .filter(BackupRecord::unfinished)
        .forEach(backup -> {
          needed.add(backup.snapshotName());
          // Its parent may be deleted while it runs.
          ours.reversed().stream()
              .filter(it -> it.number() < backup.snapshot())
              .findFirst()
              .ifPresent(it -> needed.add(originalName(volume, it)));
        });
    if (volume.visible()
        || (volume.trashed()
            && RestoreChanges.active(volume).flatMap(Restore::applying).isPresent())) {
      RestoreChanges.fallbackName(volume).ifPresent(needed::add);
    }
    if (volume.visible()) {
      mirrorHolds.snapshots(volume, ours).forEach(it -> needed.add(originalName(volume, it)));
      backups.stream()
          .map(BackupRecord::target)
          .distinct()
          .forEach(target ->
              catalog
                  .base(volume.id().value(), target)
                  .ifPresent(it -> needed.add(it.snapshotName())));
    }
    return ours.stream().filter(it -> !needed.contains(originalName(volume, it))).toList();
  }

  /** A snapshot that lost its name in a metadata recovery is known by its backup's manifest. */
  private String originalName(VolumeRecord volume, VolumeSnapshot snapshot) {
    return RecoveredSnapshots.isRecovered(snapshot)
        ? RecoveredSnapshots.backupOf(volume, snapshot, catalog.ofVolume(volume.id().value()))
            .map(BackupRecord::snapshotName)
            .orElse(snapshot.name())
        : snapshot.name();
  }

  public void release(VolumeRecord volume) {
    List<VolumeSnapshot> unneeded = unneeded(volume);
    if (unneeded.isEmpty()) {
      return;
    }
    DeletionGate gate = new DeletionGate(cluster);
    unneeded.stream()
        .filter(it -> gate.mayExpire(RestorePoint.of(volume, it)))
        .forEach(it -> snapshotService.delete(SnapshotIds.of(volume.id(), it.number())));
  }
}
