package io.ashlar.controller.backup;

import static io.ashlar.model.Invariants.require;

import io.ashlar.backup.Manifest;
import io.ashlar.control.v1.FileSystemJob;
import io.ashlar.control.v1.JobSpec;
import io.ashlar.control.v1.JobStatus;
import io.ashlar.control.v1.RestoreJob;
import io.ashlar.control.v1.VolumeAccess;
import io.ashlar.controller.csi.internal.CsiCalls;
import io.ashlar.controller.internal.mirror.Mirrors;
import io.ashlar.controller.internal.request.Deadline;
import io.ashlar.controller.internal.request.VolumeRecords;
import io.ashlar.controller.internal.restore.NamespacePlan;
import io.ashlar.controller.internal.restore.RestoreReconciler;
import io.ashlar.controller.internal.restore.RestoreToClaim;
import io.ashlar.controller.internal.volume.RestoreSeed;
import io.ashlar.controller.internal.volume.SizeRange;
import io.ashlar.controller.internal.volume.VolumeRequest;
import io.ashlar.controller.keys.internal.KeyEntries;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.Attempt;
import io.ashlar.controller.state.backup.BackupRecord;
import io.ashlar.controller.state.backup.Restore;
import io.ashlar.controller.state.backup.Restore.Phase;
import io.ashlar.controller.state.backup.RestoreChanges;
import io.ashlar.controller.state.internal.RollbackJob;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.model.internal.Feature;
import io.ashlar.model.internal.Internal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Requests about restores and standby volumes. {@link RestoreReconciler} does the work. */
public record Restores(BackupContext context) {
  private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(1);

  /** How a standby becomes an ordinary volume. */
  public enum Promotion {
    /** After it has applied the target's newest backup. */
    LATEST,
    /** With the last backup that it applied completely. */
    NOW,
    /** As it is, after its metadata was recovered. */
    FORCE,
    /** With the rest of its group, and only if its source is demoted: nothing is lost. */
    SWITCHOVER
  }

  /**
   * @deprecated pass a {@link VolumeRequest}
   */
  @Deprecated
  public VolumeRecord create(
      CreateVolumeRequest request, BackupRecord backup, boolean standby, String keySecret) {
    return create(
        CsiCalls.volumeRequest(request.toBuilder().clearVolumeContentSource().build()),
        backup,
        standby,
        keySecret);
  }

  /** With the backup's parameters as defaults. Repeating it retries a failed restore at once. */
  public VolumeRecord create(
      VolumeRequest request, BackupRecord backup, boolean standby, String keySecret) {
    return create(request, backup, context.catalog().readableIn(backup, 0), standby, keySecret);
  }

  /** A standby that follows this one of the targets that hold the backup. */
  @Internal
  public VolumeRecord createStandby(
      VolumeRequest request, BackupRecord backup, String target, String keySecret) {
    return create(request, backup, target, true, keySecret);
  }

  private VolumeRecord create(
      VolumeRequest request,
      BackupRecord backup,
      String target,
      boolean standby,
      String keySecret) {
    Restore restore =
        Restore.begin(
            new Restore.Source(backup.id(), target, backup.volumeId(), keySecret, false),
            standby ? Phase.STANDBY : Phase.RESTORING);
    VolumeRecord volume =
        create(
            request.withSecrets(context.credentials().secret(keySecret)),
            backup,
            restore,
            backup.manifest().volume().parameters(),
            context.deadline());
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
    return context
        .services()
        .volumes()
        .createForRestore(
            request
                .withSource(new VolumeRequest.Empty())
                .withSize(range.raisedTo(point.sizeBytes())),
            new RestoreSeed(restore, backup.manifest().volume().key(), defaults),
            deadline);
  }

  /**
   * Stops all writes to detached volumes, and makes their final backups at one instant.
   *
   * @param target empty for the only one that has backups of them
   */
  public List<VolumeRecord> demote(List<VolumeRecord> volumes, String target, String keySecret) {
    return context.wiring().switchovers().demote(volumes, target, keySecret);
  }

  public VolumeRecord cancelDemotion(VolumeRecord volume) {
    return context.wiring().switchovers().cancel(volume);
  }

  public VolumeRecord promote(VolumeRecord volume, Promotion how) {
    if (how == Promotion.SWITCHOVER) {
      return RestoreChanges.unfinished(volume).isEmpty()
          ? volume
          : context.wiring().switchovers().takeOver(volume);
    }
    if (how == Promotion.LATEST) {
      RestoreChanges.active(volume)
          .filter(Restore::follows)
          .ifPresent(it -> new Targets(context).sync(it.source().target()));
    }
    if (how == Promotion.NOW) {
      context.wiring().finalBackups().tryWithdraw(volume);
    }
    return update(volume, now -> promoted(now, how));
  }

  /** Changes a standby and promotes it as it then is, in one change of its record. */
  @Internal
  public VolumeRecord promoteAfter(VolumeRecord standby, UnaryOperator<VolumeRecord> change) {
    return update(standby, now -> promoted(change.apply(now), Promotion.NOW));
  }

  private VolumeRecord promoted(VolumeRecord volume, Promotion how) {
    Restore restore = RestoreChanges.of(volume);
    if (how == Promotion.FORCE
        && RestoreChanges.isStale(volume)
        && !RestoreChanges.isScratch(volume)) {
      return context.histories().restored(RestoreChanges.finished(volume), restore.follows());
    }
    if (!(restore.follows() || restore.demoted()) || RestoreChanges.isStale(volume)) {
      RestoreChanges.requireFinished(volume);
      return volume;
    }
    require(
        how != Promotion.FORCE, "force applies only after a metadata recovery: promote without it");
    if (how == Promotion.LATEST) {
      Restore standby = context.wiring().switchovers().requireFollowing(volume);
      return RestoreChanges.with(
          volume, standby.in(Phase.PROMOTING).with(standby.attempt().retried()));
    }
    VolumeRecord reverted = RestoreChanges.reverted(volume);
    if (!RestoreChanges.of(reverted).consistent()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "standby %s holds no complete backup yet: wait for it",
          volume.spec().name());
    }
    VolumeRecord done = context.histories().restored(RestoreChanges.finished(reverted), true);
    // The half-applied blocks are in no snapshot, so their rollback needs no space.
    return done.membership().rollback() != 0
            && context.cluster().volumes().allows(Feature.ROLLBACK_JOBS)
        ? RollbackJob.begun(done, 0)
        : done;
  }

  @Internal
  public VolumeRecord update(VolumeRecord volume, UnaryOperator<VolumeRecord> change) {
    return context
        .services()
        .records()
        .find(volume.id().value())
        .flatMap(
            found ->
                context
                    .cluster()
                    .volumes()
                    .update(
                        found.key(),
                        now ->
                            now.id().equals(volume.id()) && now.visible()
                                ? change.apply(now)
                                : now))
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
        .map(it -> context.movers().poll(it, PROGRESS_TIMEOUT))
        .orElse(JobStatus.getDefaultInstance());
  }

  @Internal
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
    BackupRecord backup = new Backups(context).get(applying.backup());
    // A drill must not pass because a copy is intact.
    String target =
        restore.phase() == Phase.DRILL
            ? backup.target()
            : context.catalog().readableIn(backup, restore.attempt().failures());
    return JobSpec.newBuilder()
        .setTarget(context.credentials().access(target))
        .setRestore(
            RestoreJob.newBuilder()
                .setManifest(backup.manifest().toJson())
                .setVolume(access)
                .setBlank(applying.blank())
                .setApplied(restore.applied().map(Restore.Applied::backup).orElse(""))
                .setNextSection(applying.nextSection()));
  }

  /** Standbys that advance and are promoted together. */
  @Internal
  public Mirrors mirrors() {
    return context.wiring().mirrors();
  }

  /** Restores that also create a claim. */
  public RestoreToClaim toClaim() {
    return context.wiring().restoreToClaim();
  }

  /**
   * @param bound whether a volume's recorded claim still exists
   */
  public NamespacePlan plan(NamespacePlan.Request request, Predicate<VolumeRecord> bound) {
    return context.wiring().namespacePlanner(bound).plan(request, context.deadline());
  }
}
