package io.ashlar.controller.protection.restore.volume;

import io.ashlar.backup.Manifest;
import io.ashlar.control.v1.FileSystemJob;
import io.ashlar.control.v1.JobSpec;
import io.ashlar.control.v1.JobStatus;
import io.ashlar.control.v1.RestoreJob;
import io.ashlar.control.v1.VolumeAccess;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.request.Deadline;
import io.ashlar.controller.cluster.request.VolumeRecords;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.metadata.keys.KeyEntries;
import io.ashlar.controller.protection.backup.Backups;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.repository.Manifests;
import io.ashlar.controller.protection.repository.Movers;
import io.ashlar.controller.protection.repository.TargetCredentials;
import io.ashlar.controller.state.Attempt;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.Restore.Phase;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.RollbackJob;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.StandbyCoordinator;
import io.ashlar.controller.volume.RestoreSeed;
import io.ashlar.controller.volume.SizeRange;
import io.ashlar.controller.volume.VolumeRequest;
import io.ashlar.controller.volume.VolumeService;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Creates and changes the volumes that backups fill: restores, standbys and drills. */
public record RestoreVolumes(
    Cluster cluster,
    BackupRecords catalog,
    Movers movers,
    TargetCredentials credentials,
    VolumeRecords records,
    VolumeService volumeService,
    Backups backups,
    Supplier<Deadline> deadlines) {
  private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(1);

  /** With the backup's parameters as defaults. Repeating it retries a failed restore at once. */
  public VolumeRecord create(
      VolumeRequest request, BackupRecord backup, boolean standby, String keySecret) {
    return create(
        request,
        backup,
        catalog.readableIn(backup, 0),
        standby,
        keySecret,
        Manifests.basicParameters(backup.manifest()));
  }

  /** The same for a volume without a claim, which inherits its source's own settings too. */
  public VolumeRecord createWithSettings(
      VolumeRequest request, BackupRecord backup, boolean standby, String keySecret) {
    return create(
        request,
        backup,
        catalog.readableIn(backup, 0),
        standby,
        keySecret,
        backup.manifest().volume().parameters());
  }

  /** A standby that follows this one of the targets that hold the backup. */
  public VolumeRecord createStandby(
      VolumeRequest request, BackupRecord backup, String target, String keySecret) {
    return create(
        request, backup, target, true, keySecret, Manifests.basicParameters(backup.manifest()));
  }

  private VolumeRecord create(
      VolumeRequest request,
      BackupRecord backup,
      String target,
      boolean standby,
      String keySecret,
      Map<String, String> defaults) {
    Restore restore =
        Restore.begin(
            new Restore.Source(backup.id(), target, backup.volumeId(), keySecret, false),
            standby ? Phase.STANDBY : Phase.RESTORING);
    VolumeRecord volume =
        create(
            request.withSecrets(credentials.secret(keySecret)),
            backup,
            restore,
            defaults,
            deadlines.get());
    if (RestoreChanges.of(volume).phase() == (standby ? Phase.RESTORING : Phase.STANDBY)) {
      throw new RefusedException(
          Kind.CONFLICT,
          "volume '%s' already exists, and is %s",
          volume.spec().name(),
          standby ? "not a standby" : "a standby: promote it to use it");
    }
    return update(
        volume,
        now ->
            RestoreChanges.with(
                now, RestoreChanges.of(now).with(RestoreChanges.of(now).attempt().retried())));
  }

  public VolumeRecord create(
      VolumeRequest request,
      BackupRecord backup,
      Restore restore,
      Map<String, String> defaults,
      Deadline deadline) {
    Backups.requireReady(backup);
    Manifest.Point point = backup.manifest().snapshot();
    SizeRange range = request.size();
    if ((range.requiredBytes() != 0 && range.requiredBytes() < point.requestedBytes())
        || (range.limitBytes() != 0 && range.limitBytes() < point.sizeBytes())) {
      throw new RefusedException(
          Kind.SIZE,
          "the backup has %d bytes: the volume needs at least as many",
          point.sizeBytes());
    }
    return volumeService.createForRestore(
        request.withSource(new VolumeRequest.Empty()).withSize(range.raisedTo(point.sizeBytes())),
        new RestoreSeed(restore, backup.manifest().volume().key(), defaults),
        deadline);
  }

  public VolumeRecord update(VolumeRecord volume, UnaryOperator<VolumeRecord> change) {
    return records
        .find(volume.id().value())
        .flatMap(found ->
            cluster
                .volumes()
                .update(
                    found.key(),
                    now -> now.id().equals(volume.id()) && now.visible() ? change.apply(now) : now))
        .map(Versioned::value)
        .filter(it -> it.id().equals(volume.id()) && it.visible())
        .orElseThrow(() -> VolumeRecords.notFound(volume.spec().name()));
  }

  /**
   * Asks the node: progress is not stored, since each write of the record disturbs its coordinator.
   */
  public JobStatus progress(VolumeRecord volume) {
    return RestoreChanges.active(volume)
        .map(Restore::attempt)
        .or(() -> volume.rollbackJob().map(RollbackJob::attempt))
        .filter(Attempt::started)
        .map(it -> movers.poll(it, PROGRESS_TIMEOUT))
        .orElse(JobStatus.getDefaultInstance());
  }

  public JobSpec.Builder job(VolumeRecord volume, Map<String, String> secrets) {
    Restore restore = RestoreChanges.of(volume);
    VolumeAccess.Builder access =
        VolumeAccess.newBuilder()
            .setVolumeId(volume.id().value())
            .setGeneration(restore.generation())
            .putAllSecrets(volume.key().isPresent() ? KeyEntries.of(secrets) : Map.of());
    if (restore.phase() == Phase.IMPORTING) {
      return JobSpec.newBuilder().setImportImage(access);
    }
    if (restore.checking()) {
      return JobSpec.newBuilder()
          .setCheckFileSystem(
              FileSystemJob.newBuilder().setVolume(access).setFsType(volume.fsType()));
    }
    Restore.Applying applying = restore.applying().orElseThrow();
    BackupRecord backup = backups.get(applying.backup());
    // A drill must not pass because a copy is intact.
    String target =
        restore.phase() == Phase.DRILL
            ? backup.target()
            : catalog.readableIn(backup, restore.attempt().failures());
    return JobSpec.newBuilder()
        .setTarget(credentials.access(target))
        .setRestore(
            RestoreJob.newBuilder()
                .setManifest(backup.manifest().toJson())
                .setVolume(access)
                .setBlank(applying.blank())
                .setApplied(restore.applied().map(Restore.Applied::backup).orElse(""))
                .setNextSection(applying.nextSection())
                .setRetainCoordinator(StandbyCoordinator.isRetained(volume)));
  }
}
