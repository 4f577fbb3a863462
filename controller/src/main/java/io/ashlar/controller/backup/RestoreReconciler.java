package io.ashlar.controller.backup;

import io.ashlar.backup.Manifest;
import io.ashlar.control.v1.JobStatus;
import io.ashlar.controller.internal.volume.SizeRange;
import io.ashlar.controller.internal.volume.VolumeUpdate;
import io.ashlar.controller.orchestrator.Events;
import io.ashlar.controller.reconcile.Step;
import io.ashlar.controller.state.FormatState;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.Attempt;
import io.ashlar.controller.state.backup.BackupRecord;
import io.ashlar.controller.state.backup.Restore;
import io.ashlar.controller.state.backup.Restore.Phase;
import io.ashlar.controller.state.backup.RestoreChanges;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.model.Attachment;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Fills volumes from backups. Each attempt is an attachment of its own, so the usual fence stops a
 * stale job. Every step is a compare-and-set on the record as it was before the job was polled.
 */
record RestoreReconciler(BackupContext context, BackupSnapshots snapshots) {
  boolean wanted(VolumeRecord volume) {
    return volume.visible()
        && volume.operations().fencing().isEmpty()
        && RestoreChanges.active(volume)
            .filter(
                it ->
                    it.applying().isPresent()
                        || it.checking()
                        || it.promoting()
                        || switchover().wanted(volume)
                        || (it.follows() && (it.attempt().failures() > 0 || next(it).isPresent())))
            .isPresent();
  }

  private SwitchoverSteps switchover() {
    return new SwitchoverSteps(context, snapshots);
  }

  Step step(Versioned<VolumeRecord> stored) {
    VolumeRecord volume = stored.value();
    boolean attached = volume.membership().attachment().isPresent();
    VolumeRecord next = attached ? polled(volume) : planned(volume);
    if (RestoreChanges.unfinished(next).isEmpty()) {
      next = context.histories().restored(next, RestoreChanges.of(volume).follows());
    }
    if (next.equals(volume) || context.cluster().volumes().swap(stored, next).isEmpty()) {
      return attached ? Movers.POLL : Step.DONE;
    }
    announce(volume, RestoreChanges.of(next));
    return Step.AGAIN;
  }

  private void announce(VolumeRecord volume, Restore restore) {
    Phase before = RestoreChanges.of(volume).phase();
    if (before == Phase.DEMOTING && restore.phase() == Phase.DEMOTED) {
      context
          .events()
          .volume(
              volume.id(),
              Events.normal(
                  "Demoted",
                  "Demoted with the final backup %s",
                  restore.applied().orElseThrow().backup()));
    } else if (before == Phase.RESUMING && restore.phase() == Phase.DONE) {
      context
          .events()
          .volume(volume.id(), Events.normal("DemotionCancelled", "The volume can be used again"));
    } else if (before == Phase.TAKING_OVER && restore.phase() == Phase.STANDBY) {
      context
          .events()
          .volume(
              volume.id(),
              Events.warning("SwitchoverRefused", "Not promoted: %s", restore.attempt().message()));
    } else if (restore.phase() == Phase.DONE) {
      context
          .events()
          .volume(
              volume.id(),
              Events.normal(
                  "Restored", "Restored from backup %s", restore.applied().orElseThrow().backup()));
      if (!restore.attempt().message().isEmpty()) {
        context
            .events()
            .volume(
                volume.id(),
                Events.warning("BackupSkipped", "Promoted, but %s", restore.attempt().message()));
      }
    } else if (restore.attempt().stuck() && before != Phase.DRILL) {
      context
          .events()
          .volume(volume.id(), Events.warning("RestoreFailed", "%s", restore.attempt().message()));
    }
  }

  private VolumeRecord polled(VolumeRecord volume) {
    Restore restore = RestoreChanges.of(volume);
    Attachment attachment = volume.membership().attachment().orElseThrow();
    if (!restore.attempt().started()
        || !context.movers().attachmentTo(attachment.node()).equals(Optional.of(attachment))) {
      return RestoreChanges.released(volume); // the node has rebooted or was removed
    }
    JobStatus status =
        restore.source().keyInRequest()
            ? context.movers().poll(restore.attempt(), Movers.TIMEOUT)
            : context
                .movers()
                .run(
                    restore.attempt(),
                    () ->
                        new Restores(context)
                            .job(volume, context.secret(restore.source().keySecret())));
    if (restore.checking()) {
      return checked(volume, status);
    }
    Restore.Applying was = restore.applying().orElseThrow();
    if (status.getState() == JobStatus.State.DAMAGED
        && !restore.attempt().message().contains(status.getMessage())) {
      // Once for each finding. Otherwise later backups would inherit the damage.
      new Backups(context).verifyUnlessDamaged(was.backup());
    }
    Restore further =
        status.getNextSection() > was.nextSection()
            ? restore
                .with(new Restore.Applying(was.backup(), was.blank(), status.getNextSection()))
                .with(restore.attempt().advanced())
            : restore;
    return switch (status.getState()) {
      case RUNNING -> continued(RestoreChanges.with(volume, further), status);
      case UNKNOWN, UNRECOGNIZED -> RestoreChanges.with(volume, further);
      case DONE -> RestoreChanges.applied(volume, Manifest.parse(status.getManifest()));
      case INTERRUPTED, FAILED, DAMAGED ->
          RestoreChanges.with(
              RestoreChanges.released(volume),
              further.with(context.movers().failed(further.attempt(), status)));
    };
  }

  /** A check that has ended reports what it found as its message. */
  private VolumeRecord checked(VolumeRecord scratch, JobStatus status) {
    Restore restore = RestoreChanges.of(scratch);
    return switch (status.getState()) {
      case RUNNING, UNKNOWN, UNRECOGNIZED -> scratch;
      case DONE -> drilled(scratch, status.getMessage());
      case INTERRUPTED, FAILED, DAMAGED ->
          RestoreChanges.with(
              RestoreChanges.released(scratch),
              restore.with(context.movers().failed(restore.attempt(), status)));
    };
  }

  /** {@link DrillRunner} deletes the volume. */
  private VolumeRecord drilled(VolumeRecord scratch, String problem) {
    new Drills(context).end(RestoreChanges.of(scratch).source().id(), problem);
    return scratch;
  }

  /** Releasing the volume fences a job whose data does not fit. */
  private VolumeRecord continued(VolumeRecord volume, JobStatus status) {
    Restore restore = RestoreChanges.of(volume);
    return context
        .cluster()
        .space()
        .fills()
        .continueRestore(volume, status.getDoneBytes(), status.getTotalBytes())
        .map(why -> restore.attempt().failed(why, true, context.epochMillis()))
        .map(failed -> RestoreChanges.with(RestoreChanges.released(volume), restore.with(failed)))
        .orElse(volume);
  }

  private VolumeRecord planned(VolumeRecord volume) {
    Restore restore = RestoreChanges.of(volume);
    Restore following = new Switchovers(context).following(volume);
    if (!following.equals(restore)) {
      return RestoreChanges.with(volume, following);
    }
    if (restore.checking() && volume.format() != FormatState.FORMATTED) {
      return drilled(volume, "");
    }
    if (isSuperseded(restore)) {
      return RestoreChanges.reverted(volume);
    }
    if (!restore.attempt().isDue(context.epochMillis())) {
      return volume;
    }
    try {
      if (restore.demoted()) {
        return switchover().demoted(volume);
      }
      return restore.applying().isPresent() || restore.checking()
          ? attached(volume)
          : followed(volume);
    } catch (RefusedException refused) {
      return RestoreChanges.with(
          volume,
          restore.with(
              restore
                  .attempt()
                  .failed(
                      refused.getMessage(), !Movers.isTransient(refused), context.epochMillis())));
    }
  }

  /** A standby gives up a backup that cannot be applied once it is no longer the one to apply. */
  private boolean isSuperseded(Restore restore) {
    return restore.follows()
        && restore.attempt().stuck()
        && restore.applying().isPresent()
        && !next(restore)
            .map(BackupRecord::id)
            .equals(restore.applying().map(Restore.Applying::backup));
  }

  private Optional<BackupRecord> next(Restore standby) {
    return context.catalog().following(standby).next();
  }

  private VolumeRecord attached(VolumeRecord volume) {
    context.cluster().space().fills().requireRestore(volume);
    return Movers.pick(
            context.movers().replicasOf(volume), RestoreChanges.of(volume).attempt().failures())
        .flatMap(context.movers()::attachmentTo)
        .map(it -> RestoreChanges.attached(volume, it, volume.id() + "/" + context.randomId()))
        .orElseThrow(
            () -> new RefusedException(Kind.UNREACHABLE, "no in-sync replica is reachable"));
  }

  private VolumeRecord followed(VolumeRecord volume) {
    Restore restore = RestoreChanges.of(volume);
    if (restore.promoting()) {
      // Before the catalog is read: the listing that the promotion asked for must have ended.
      if (context.catalog().target(restore.source().target()).value().pending()) {
        return volume;
      }
      new Targets(context).requireAvailable(restore.source().target());
      Optional<String> replaced = context.catalog().following(restore).sourceReplaced();
      if (replaced.isPresent()) {
        throw new RefusedException(
            Kind.WRONG_STATE, "%s, or promote the older data with --now", replaced.get());
      }
    }
    Optional<String> refusal =
        restore.phase() == Phase.TAKING_OVER ? switchover().refusal(volume) : Optional.empty();
    if (refusal.isPresent()) {
      return RestoreChanges.with(
          volume, restore.in(Phase.STANDBY).with(Attempt.ended(refusal.get())));
    }
    Optional<BackupRecord> next = next(restore);
    if (next.isPresent()) {
      return begun(volume, next.get());
    }
    if (!restore.consistent()) {
      throw new RefusedException(
          Kind.WRONG_STATE, "the target has no usable backup of the source volume");
    }
    if (restore.promoting()) {
      return switchover().isReadyForPromotion(volume) ? promoted(volume) : volume;
    }
    return RestoreChanges.with(volume, restore.with(Attempt.NONE)); // what failed is gone
  }

  /** Says so if the volume is older than the newest backup. */
  private VolumeRecord promoted(VolumeRecord volume) {
    VolumeRecord done = RestoreChanges.finished(volume);
    return context
        .catalog()
        .following(RestoreChanges.of(volume))
        .skipped()
        .map(why -> RestoreChanges.with(done, RestoreChanges.of(done).with(Attempt.ended(why))))
        .orElse(done);
  }

  /** Unchanged if it had to prepare the volume first. */
  private VolumeRecord begun(VolumeRecord volume, BackupRecord backup) {
    long sizeBytes = backup.manifest().snapshot().sizeBytes();
    Optional<String> fallback =
        RestoreChanges.fallbackName(volume)
            .filter(name -> SnapshotChanges.taken(volume, name, false).isEmpty());
    if (sizeBytes > volume.spec().sizeBytes()) {
      context
          .services()
          .volumes()
          .update(
              volume.id().value(),
              VolumeUpdate.ofSize(SizeRange.atLeast(sizeBytes)),
              OptionalLong.empty(),
              context.deadline());
    } else if (fallback.isPresent() && volume.membership().rollback() == 0) {
      snapshots.take(fallback.get(), List.of(volume.id().value()));
    } else if (SnapshotChanges.next(volume)
        .isEmpty()) { // a pending one would catch it half-applied
      return RestoreChanges.with(
          volume,
          RestoreChanges.of(volume)
              .with(new Restore.Applying(backup.id(), false, 0))
              .with(Attempt.NONE));
    }
    return volume;
  }
}
