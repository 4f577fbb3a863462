package io.ashlar.controller.internal.volume;

import io.ashlar.controller.internal.ports.ClaimObjects;
import io.ashlar.controller.internal.snapshot.SnapshotService;
import io.ashlar.controller.orchestrator.Events;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.reconcile.Step;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.Sha256;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.SnapshotIds;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.controller.state.internal.Rewind;
import io.ashlar.controller.state.internal.RollbackJob;
import io.ashlar.controller.state.internal.ScaledWorkload;
import io.ashlar.controller.store.Records.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Carries out rewinds: stops the workloads, takes the safety snapshot, waits for the rollback, and
 * starts the workloads. Each step is recorded first, so that any leader can continue. The safety
 * snapshot follows the stop, so that it has every write. Steps of one volume never overlap.
 */
public final class RewindReconciler {
  /** A rewind that has not reached its rollback by then starts the workloads again. */
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private static final Duration LISTING_TIME = Duration.ofMinutes(5);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final Cluster cluster;
  private final Optional<ClaimObjects> claims;
  private final Events events;

  public RewindReconciler(Cluster cluster, Optional<ClaimObjects> claims, Events events) {
    this.cluster = cluster;
    this.claims = claims;
    this.events = events;
  }

  /** The keys of the volumes with an unfinished rewind. */
  public List<String> active() {
    return cluster.volumes().cached().withTerm(Rewind.TERM).stream().map(Versioned::key).toList();
  }

  public Step step(String key) {
    Optional<Versioned<VolumeRecord>> found =
        cluster
            .volumes()
            .get(key)
            .filter(it -> Rewind.unfinished(it.value()).isPresent() && cluster.isSure(it.value()));
    if (found.isEmpty()) {
      return Step.DONE;
    }
    Versioned<VolumeRecord> volume = found.get();
    Rewind rewind = volume.value().rewind().orElseThrow();
    if (!rewind.precedesRollback()) {
      return start(volume, rewind);
    }
    Step step;
    try {
      step =
          rewind.phase() == Rewind.Phase.STOPPING ? stop(volume, rewind) : rollBack(volume, rewind);
    } catch (RefusedException refused) {
      if (refused.kind() != RefusedException.Kind.UNREACHABLE) {
        return fail(volume, rewind, refused.getMessage());
      }
      step = Step.after(POLL_INTERVAL, "%s", refused.getMessage());
    }
    boolean overdue =
        cluster.platform().epochMillis() - rewind.requestedMillis() > TIMEOUT.toMillis();
    return overdue && step instanceof Step.After waiting
        ? fail(
            volume,
            rewind,
            "after %d minutes, %s".formatted(TIMEOUT.toMinutes(), waiting.problem()))
        : step;
  }

  private Step stop(Versioned<VolumeRecord> volume, Rewind rewind) {
    VolumeRecord record = volume.value();
    ClaimObjects.Users users = claims.map(it -> it.usersOf(record)).orElse(ClaimObjects.Users.NONE);
    if (!users.obstacles().isEmpty()) {
      return fail(volume, rewind, String.join("; ", users.obstacles()));
    }
    List<ScaledWorkload> unrecorded =
        users.workloads().stream()
            .filter(
                it ->
                    rewind.workloads().stream()
                        .noneMatch(known -> known.reference().equals(it.reference())))
            .toList();
    if (!unrecorded.isEmpty()) {
      return write(
          volume,
          record.withRewind(
              rewind.withWorkloads(
                  Stream.concat(rewind.workloads().stream(), unrecorded.stream()).toList())));
    }
    users.workloads().forEach(it -> claims.orElseThrow().stop(it));
    if (!users.pods().isEmpty()) {
      return Step.after(POLL_INTERVAL, "pod %s has not stopped", users.pods().getFirst());
    }
    if (RollbackTransitions.isInUse(record)) {
      return Step.after(POLL_INTERVAL, "the volume is still attached");
    }
    return write(volume, saving(record, rewind));
  }

  /** The content that a pending rollback replaces was saved, or given up, when it was requested. */
  private VolumeRecord saving(VolumeRecord record, Rewind rewind) {
    long generation = record.membership().generation();
    if (record.membership().rollback() != 0 || rewind.unsaved().isPresent()) {
      return record.withRewind(rewind.saving("", generation));
    }
    SnapshotService.requirePossible(record);
    long now = cluster.platform().epochMillis();
    // Names are unique in the cluster.
    String name =
        "before-rewind-%s-%s"
            .formatted(
                STAMP.format(Instant.ofEpochMilli(now)),
                Sha256.hex(SnapshotIds.of(record.id(), record.snapshots().lastNumber() + 1))
                    .substring(0, 8));
    return SnapshotChanges.wanted(record, name, false, "", now)
        .withRewind(rewind.saving(name, generation));
  }

  private Step rollBack(Versioned<VolumeRecord> volume, Rewind rewind) {
    VolumeRecord record = volume.value();
    boolean saved =
        rewind.safetySnapshot().isEmpty()
            ? record.membership().rollback() != 0 || rewind.unsaved().isPresent()
            : record.snapshots().named(rewind.safetySnapshot(), false).isPresent();
    if (!saved
        || RollbackTransitions.isInUse(record)
        || record.membership().generation() != rewind.generation()) {
      // The rollback would discard writes that no snapshot has.
      return write(volume, record.withRewind(rewind.in(Rewind.Phase.STOPPING)));
    }
    if (SnapshotChanges.next(record).isPresent()) {
      return Step.after(POLL_INTERVAL, "the safety snapshot is not taken");
    }
    if (record.snapshots().deletionUntold()
        || record.snapshots().all().stream()
            .anyMatch(it -> it.isGoing() && !cluster.isNeeded(record, it.number()))) {
      return Step.after(POLL_INTERVAL, "deleted snapshots are not released");
    }
    VolumeSnapshot target =
        record
            .snapshots()
            .numbered(rewind.snapshot())
            .orElseThrow(
                () ->
                    new RefusedException(
                        RefusedException.Kind.NOT_FOUND,
                        "snapshot '%s' no longer exists",
                        rewind.snapshotName()));
    new Rollbacks(cluster)
        .request(
            record,
            target,
            LISTING_TIME,
            change ->
                cluster
                    .volumes()
                    .swap(
                        volume, change.apply(record).withRewind(rewind.in(Rewind.Phase.STARTING))));
    return Step.AGAIN;
  }

  private Step start(Versioned<VolumeRecord> volume, Rewind rewind) {
    if (RollbackJob.isRunning(volume.value())) {
      return Step.after(POLL_INTERVAL, "the rollback is in progress");
    }
    rewind.workloads().forEach(it -> claims.orElseThrow().start(it));
    VolumeRecord record = volume.value();
    if (cluster
        .volumes()
        .swap(volume, record.withRewind(rewind.in(Rewind.Phase.ENDED)))
        .isPresent()) {
      boolean pending = record.membership().rollback() != 0;
      events.volume(
          record.id(),
          rewind.failure().isEmpty()
              ? Events.normal(
                  pending ? "RewindPending" : "Rewound",
                  "The volume %s to snapshot %s.%s",
                  pending ? "is not yet rewound" : "was rewound",
                  rewind.snapshotName(),
                  rewind.safetySnapshot().isEmpty()
                      ? ""
                      : " To undo that, rewind to " + rewind.safetySnapshot() + ".")
              : Events.warning(
                  "RewindFailed", "The volume was not rewound: %s.", rewind.failure()));
    }
    return Step.AGAIN;
  }

  /** The safety snapshot would hold the space that another attempt needs. */
  private Step fail(Versioned<VolumeRecord> volume, Rewind rewind, String reason) {
    VolumeRecord record = volume.value();
    return write(
        volume,
        record
            .snapshots()
            .named(rewind.safetySnapshot(), false)
            .map(it -> SnapshotChanges.going(record, it.number()))
            .orElse(record)
            .withRewind(rewind.failed(reason)));
  }

  private Step write(Versioned<VolumeRecord> volume, VolumeRecord next) {
    var _ = cluster.volumes().swap(volume, next);
    return Step.AGAIN;
  }
}
