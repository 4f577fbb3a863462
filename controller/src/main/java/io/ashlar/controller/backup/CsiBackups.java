package io.ashlar.controller.backup;

import com.google.protobuf.Timestamp;
import io.ashlar.backup.Manifest;
import io.ashlar.control.v1.JobStatus;
import io.ashlar.controller.csi.BackupHandler;
import io.ashlar.controller.csi.CallDeadline;
import io.ashlar.controller.csi.VolumeDeletion;
import io.ashlar.controller.csi.VolumeWork;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.BackupRecord;
import io.ashlar.controller.state.backup.BackupRecord.Phase;
import io.ashlar.controller.state.backup.Restore;
import io.ashlar.controller.state.backup.RestoreChanges;
import io.ashlar.controller.state.backup.TargetSpec;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.Snapshot;
import io.ashlar.model.VolumeId;
import io.ashlar.model.VolumeParameter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Backups as CSI snapshots. The sidecars repeat a call until its work is done. */
public record CsiBackups(BackupContext context) implements BackupHandler {
  private static final String CLAIM_NAMESPACE = "csi.storage.k8s.io/pvc/namespace";
  private static final Duration POLL = Duration.ofMillis(500);

  @Override
  public Snapshot create(String name, String volumeId, String target) {
    BackupRecord begun =
        context
            .catalog()
            .backups
            .get(VolumeKeys.ofName(name))
            .map(Versioned::value)
            .filter(it -> it.phase() != Phase.DELETING)
            .orElseGet(() -> begin(name, volumeId, target));
    Backups.requireSame(begun, volumeId, target);
    BackupRecord backup =
        await(() -> new Backups(context).get(begun.id()), it -> it.phase() != Phase.PENDING);
    if (backup.phase() == Phase.FAILED && backup.snapshot() == 0) {
      new Backups(context)
          .delete(backup); // no handle was given out, so the next call can begin again
    }
    return switch (backup.phase()) {
      case RUNNING, READY -> message(backup);
      case PENDING, DELETING ->
          throw new RefusedException(
              Kind.IN_PROGRESS,
              "backup '%s' is waiting for its snapshot. %s",
              name,
              backup.attempt().message());
      case FAILED ->
          throw new RefusedException(
              Kind.WRONG_STATE, "backup '%s' failed: %s", name, backup.attempt().message());
    };
  }

  private BackupRecord begin(String name, String volumeId, String target) {
    VolumeRecord volume =
        context.work().find(volumeId).orElseThrow(() -> VolumeWork.gone(volumeId)).value();
    new Targets(context).requireAvailable(target);
    return new Backups(context)
        .create(
            new Backups.Request(
                name, target, List.of(volume), "", new BackupRecord.Options(false, true)))
        .getFirst();
  }

  @Override
  public Optional<Snapshot> find(String id) {
    return context
        .catalog()
        .byId(id)
        .map(Versioned::value)
        .filter(it -> it.phase() == Phase.RUNNING || it.phase() == Phase.READY)
        .map(CsiBackups::message);
  }

  private static Snapshot message(BackupRecord backup) {
    Instant created = Instant.ofEpochMilli(backup.createdMillis());
    return Snapshot.newBuilder()
        .setSnapshotId(backup.id())
        .setSourceVolumeId(backup.volumeId())
        .setSizeBytes(backup.manifest().snapshot().requestedBytes())
        .setCreationTime(
            Timestamp.newBuilder().setSeconds(created.getEpochSecond()).setNanos(created.getNano()))
        .setReadyToUse(backup.phase() == Phase.READY)
        .build();
  }

  /** In a read-only target the backup stays: an error would block the VolumeSnapshot's deletion. */
  @Override
  public void delete(String id) {
    context
        .catalog()
        .byId(id)
        .map(Versioned::value)
        .filter(it -> !target(it).readOnly())
        .ifPresent(new Backups(context)::delete);
  }

  private TargetSpec target(BackupRecord backup) {
    return context.catalog().target(backup.target()).value().spec();
  }

  @Override
  public VolumeRecord restore(CreateVolumeRequest request) {
    String id = request.getVolumeContentSource().getSnapshot().getSnapshotId();
    // Once begun, a final error would leak the volume, so the backup is not looked up again.
    VolumeId begun =
        context
            .work()
            .findByIdOrName(request.getName())
            .map(Versioned::value)
            .filter(
                it ->
                    it.visible()
                        && it.spec().sizeBytes() >= request.getCapacityRange().getRequiredBytes()
                        && it.spec()
                            .restore()
                            .filter(restore -> restore.source().id().equals(id))
                            .isPresent())
            .orElseGet(() -> beginRestore(request, new Backups(context).get(id)))
            .id();
    VolumeRecord volume =
        await(
            () -> supplyKey(begun, request.getSecretsMap()),
            it ->
                RestoreChanges.active(it).filter(restore -> !restore.attempt().stuck()).isEmpty());
    if (RestoreChanges.active(volume).isEmpty()) {
      RestoreChanges.requireFinished(volume);
      return volume;
    }
    if (RestoreChanges.of(volume).attempt().stuck()) {
      new VolumeDeletion(context.work()).delete(begun.value(), OptionalLong.empty());
      throw new RefusedException(
          Kind.WRONG_STATE, "restoring backup %s failed: %s", id, RestoreChanges.problem(volume));
    }
    JobStatus progress = new Restores(context).progress(volume);
    throw new RefusedException(
        Kind.IN_PROGRESS,
        "restoring backup %s: %d of %d MiB. %s",
        id,
        progress.getDoneBytes() >> 20,
        progress.getTotalBytes() >> 20,
        RestoreChanges.problem(volume));
  }

  private VolumeRecord beginRestore(CreateVolumeRequest request, BackupRecord backup) {
    Manifest.Volume source = backup.manifest().volume();
    String namespace = request.getParametersOrDefault(CLAIM_NAMESPACE, "");
    if (!source.namespace().isEmpty()
        && !source.namespace().equals(namespace)
        && !target(backup).allowCrossNamespaceRestore()) {
      throw new RefusedException(
          Kind.FORBIDDEN,
          "backup %s belongs to another namespace than '%s', and its target does not set"
              + " allowCrossNamespaceRestore",
          backup.id(),
          namespace);
    }
    Restore restore =
        Restore.begin(
            new Restore.Source(
                backup.id(), backup.target(), source.id(), "", request.getSecretsCount() > 0),
            Restore.Phase.RESTORING);
    return new Restores(context)
        .create(
            request,
            backup,
            restore,
            Map.of(
                VolumeParameter.SECTOR_SIZE.key(),
                VolumeParameter.SECTOR_SIZE.in(source.parameters())));
  }

  /** Secrets of a request are never stored, so the leader cannot start a job that needs them. */
  private VolumeRecord supplyKey(VolumeId id, Map<String, String> secrets) {
    VolumeRecord volume =
        context
            .work()
            .find(id.value())
            .map(Versioned::value)
            .filter(VolumeRecord::visible)
            .orElseThrow(() -> VolumeWork.gone(id.value()));
    Restores restores = new Restores(context);
    RestoreChanges.active(volume)
        .filter(it -> it.source().keyInRequest() && it.attempt().started())
        .ifPresent(
            restore -> {
              JobStatus status =
                  context.movers().run(restore.attempt(), () -> restores.job(volume, secrets));
              if (status.getState()
                  == JobStatus.State.FAILED) { // perhaps before the node heard of it
                Restore failed = restore.with(context.movers().failed(restore.attempt(), status));
                restores.update(
                    volume,
                    now ->
                        RestoreChanges.of(now).equals(restore)
                            ? RestoreChanges.with(RestoreChanges.released(now), failed)
                            : now);
              }
            });
    return volume;
  }

  /** The last value, when it is the wanted one or the call is about to time out. */
  private <T> T await(Supplier<T> read, Predicate<T> wanted) {
    CallDeadline deadline = context.work().deadline();
    T value = read.get();
    while (!wanted.test(value)
        && deadline.leftNanos() > 2 * POLL.toNanos()
        && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(POLL.toNanos());
      value = read.get();
    }
    return value;
  }
}
