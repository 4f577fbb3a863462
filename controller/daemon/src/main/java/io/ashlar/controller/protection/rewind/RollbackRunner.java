package io.ashlar.controller.protection.rewind;

import io.ashlar.control.v1.JobSpec;
import io.ashlar.control.v1.JobStatus;
import io.ashlar.control.v1.VolumeAccess;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.RollbackSpace;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.Step;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.protection.repository.Movers;
import io.ashlar.controller.state.RollbackJob;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Attachment;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Runs {@link RollbackJob}s. As in a restore, each attempt is an attachment of its own. A pod that
 * attaches the volume between two attempts carries the rollback out itself.
 */
public record RollbackRunner(Cluster cluster, Movers movers, Events events) {
  private static final Predicate<VolumeRecord> HAS_JOB =
      it -> it.visible() && it.rollbackJob().isPresent();

  public List<String> active() {
    return cluster.volumes().cached().where(HAS_JOB).stream().map(Versioned::key).toList();
  }

  public Step step(String key) {
    return cluster
        .volumes()
        .cached()
        .get(key)
        .filter(it ->
            HAS_JOB.test(it.value())
                && cluster.isVerified(it.value())
                && it.value().operations().fencing().isEmpty())
        .map(this::step)
        .orElse(Step.DONE);
  }

  private Step step(Versioned<VolumeRecord> stored) {
    VolumeRecord volume = stored.value();
    RollbackJob job = volume.rollbackJob().orElseThrow();
    VolumeRecord next = RollbackJob.holds(volume) ? polled(volume, job) : planned(volume, job);
    if (next.equals(volume) || cluster.volumes().swap(stored, next).isEmpty()) {
      return RollbackJob.holds(volume) ? Movers.POLL : Step.DONE;
    }
    if (next.rollbackJob().isEmpty()) {
      events.volume(volume.id(), Events.normal("RolledBack", "The rollback has ended."));
    } else if (job.attempt().message().isEmpty()) {
      RollbackJob.blockingReason(next)
          .ifPresent(it ->
              events.volume(
                  volume.id(),
                  Events.warning("RollbackPending", "The rollback is not finished: %s.", it)));
    }
    return Step.AGAIN;
  }

  private VolumeRecord planned(VolumeRecord volume, RollbackJob job) {
    if (volume.membership().rollback() == 0) {
      return volume.withRollbackJob(Optional.empty());
    }
    if (!RollbackJob.isRunning(volume)
        || volume.membership().inUse()
        || volume.share().isPresent()
        || !job.attempt().isDue(cluster.platform().epochMillis())) {
      return volume;
    }
    return paused(volume, job)
        .orElseGet(() ->
            Movers.pick(movers.replicasOf(volume), job.attempt().failures())
                .flatMap(movers::attachmentTo)
                .map(
                    it -> job.attached(volume, it, volume.id() + "/rollback/" + cluster.randomId()))
                .orElseGet(() -> delayed(volume, job, "no in-sync replica is reachable")));
  }

  private VolumeRecord polled(VolumeRecord volume, RollbackJob job) {
    Attachment attachment = volume.membership().attachment().orElseThrow();
    if (!movers.attachmentTo(attachment.node()).equals(Optional.of(attachment))) {
      return delayed(volume, job, "it has rebooted or was removed");
    }
    JobStatus status =
        movers.run(
            job.attempt(),
            () ->
                JobSpec.newBuilder()
                    .setRollBack(
                        VolumeAccess.newBuilder()
                            .setVolumeId(volume.id().value())
                            .setGeneration(job.generation())));
    return switch (status.getState()) {
      case RUNNING, UNKNOWN, UNRECOGNIZED -> paused(volume, job).orElse(volume);
      case DONE ->
          volume.membership().rollback() == 0
              ? RollbackJob.released(volume)
              : delayed(volume, job, "the job has ended early");
      case INTERRUPTED -> job.failed(volume, movers.failed(job.attempt(), status), false);
      case FAILED, DAMAGED -> job.failed(volume, movers.failed(job.attempt(), status), true);
    };
  }

  private Optional<VolumeRecord> paused(VolumeRecord volume, RollbackJob job) {
    return RollbackSpace.pauseReason(cluster.space().view().ledger(), volume)
        .map(it -> delayed(volume, job, it));
  }

  private VolumeRecord delayed(VolumeRecord volume, RollbackJob job, String why) {
    return job.failed(
        volume, job.attempt().failed(why, false, cluster.platform().epochMillis()), false);
  }
}
