package io.ashlar.controller.internal.operation;

import io.ashlar.control.v1.JobStatus;
import io.ashlar.controller.backup.Backups;
import io.ashlar.controller.backup.Restores;
import io.ashlar.controller.internal.operation.Operation.Kind;
import io.ashlar.controller.internal.operation.Operation.Status;
import io.ashlar.controller.internal.ports.ClaimObjects;
import io.ashlar.controller.internal.request.Deadline;
import io.ashlar.controller.internal.volume.ReplaceService;
import io.ashlar.controller.internal.volume.RewindService;
import io.ashlar.controller.internal.volume.VolumeLookup;
import io.ashlar.controller.internal.volume.VolumeService;
import io.ashlar.controller.nodes.AgentException;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.BackupRecord;
import io.ashlar.controller.state.backup.RestoreChanges;
import io.ashlar.controller.state.internal.Replacement;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Lists and cancels operations during one request. */
public record OperationService(
    Cluster cluster,
    VolumeLookup lookup,
    Optional<ClaimObjects> claims,
    VolumeService volumes,
    RewindService rewinds,
    ReplaceService replacements,
    Optional<Backups> backups,
    Optional<Restores> restores) {
  /** What the caller may see. */
  public record Visibility(
      Predicate<VolumeRecord> volume, Predicate<BackupRecord> backup, Predicate<String> namespace) {
    public static final Visibility ALL = new Visibility(_ -> true, _ -> true, _ -> true);
  }

  /** With those that have ended, while a record tells of them. Lazy, and without live progress. */
  public Stream<Operation> all(Visibility visible) {
    RecordedOperations recorded =
        new RecordedOperations(
            id -> cluster.cachedVolume(id.value()).filter(visible.volume), lookup::displayName);
    return Stream.concat(
        cluster.volumes().cached().values().stream()
            .filter(it -> sees(visible, it))
            .flatMap(recorded::of),
        Stream.concat(
            backups.stream()
                .flatMap(it -> it.list().stream())
                .filter(visible.backup)
                .flatMap(RecordedOperations::ofBackup),
            claims.stream()
                .flatMap(it -> it.migrations().stream())
                .filter(it -> visible.namespace.test(it.claim().split("/", 2)[0]))
                .map(RecordedOperations::ofMigration)));
  }

  /** A displaced volume has no claim between the switch and the trash. */
  private static boolean sees(Visibility visible, VolumeRecord volume) {
    return visible.volume.test(volume)
        || Replacement.unfinished(volume)
            .filter(
                it ->
                    it.displaces(volume) && visible.namespace.test(it.before().claim().namespace()))
            .isPresent();
  }

  public Optional<Operation> find(String id, Visibility visible) {
    return all(visible).filter(it -> it.id().equals(id)).findFirst();
  }

  /** The one that a request has just written to this record. */
  public Operation begun(VolumeRecord volume, Kind kind) {
    return new RecordedOperations(id -> cluster.cachedVolume(id.value()), lookup::displayName)
        .of(volume)
        .filter(it -> it.kind() == kind)
        .findFirst()
        .orElseThrow();
  }

  /** Adds what only nodes and the orchestrator know. Blocks. */
  public Operation observed(Operation operation) {
    Status status = operation.status();
    List<VolumeRecord> records =
        operation.volumes().stream().flatMap(it -> cluster.cachedVolume(it.id()).stream()).toList();
    if (!operation.isRunning() || records.isEmpty()) {
      return operation;
    }
    if (status.phase().equals("stopping")) {
      return operation.with(
          Status.running(status.phase(), stopping(records), status.cancellable()));
    }
    return operation.with(
        switch (operation.kind()) {
          case RESTORE, IMPORT, DRILL, DEMOTE, REWIND, ROLLBACK -> withJobs(status, records);
          case REPLACE ->
              withJobs(
                  status,
                  records
                      .getFirst()
                      .replacement()
                      .flatMap(it -> cluster.cachedVolume(it.incoming().value()))
                      .stream()
                      .toList());
          case MOVE -> withResync(status, records.getFirst());
          case BACKUP, VERIFY, MIGRATE, SNAPSHOT, CLONE, RESIZE -> status;
        });
  }

  private String stopping(List<VolumeRecord> records) {
    return records.stream()
        .flatMap(volume -> claims.stream().flatMap(it -> it.usersOf(volume).running().stream()))
        .findFirst()
        .map(it -> "pod " + it + " to stop")
        .orElse("the volume to detach");
  }

  private Status withJobs(Status status, List<VolumeRecord> records) {
    List<JobStatus> jobs =
        restores.stream().flatMap(it -> records.stream().map(it::progress)).toList();
    return status.at(
        jobs.stream().mapToLong(JobStatus::getDoneBytes).sum(),
        jobs.stream().mapToLong(JobStatus::getTotalBytes).sum());
  }

  private Status withResync(Status status, VolumeRecord volume) {
    Optional<NodeId> node =
        volume
            .membership()
            .coordinator()
            .map(CoordinatorRef::node)
            .filter(cluster.nodes()::isReachable);
    try {
      return node.isEmpty()
          ? status
          : cluster.agents().resyncs(node.get(), volume.id()).stream()
              .filter(
                  it ->
                      volume
                          .operations()
                          .moving()
                          .filter(move -> move.to() == it.replica())
                          .isPresent())
              .findFirst()
              .map(it -> status.at(it.doneBytes(), it.doneBytes() + it.leftBytes()))
              .orElse(status);
    } catch (AgentException unknown) {
      return status;
    }
  }

  /** Returns once the cancellation is recorded. Each kind checks again in its compare-and-set. */
  public void cancel(Operation operation, Deadline deadline) {
    if (operation.status().state() == Operation.State.CANCELLED) {
      return;
    }
    if (!operation.status().cancellable()) {
      throw new RefusedException(
          RefusedException.Kind.WRONG_STATE,
          "operation %s %s%s",
          operation.id(),
          operation.isRunning()
              ? "cannot be cancelled in the phase " + operation.status().phase()
              : "has ended",
          operation.undo().map(it -> ": undo it with 'ashlar " + it + "'").orElse(""));
    }
    if (operation.kind() == Kind.BACKUP) {
      backups.orElseThrow().cancel(backups.orElseThrow().get(operation.key()));
      return;
    }
    Versioned<VolumeRecord> stored = lookup.require(operation.volumes().getFirst().id());
    VolumeRecord volume = stored.value();
    switch (operation.kind()) {
      case REWIND -> rewinds.cancel(volume);
      case ROLLBACK -> volumes.cancelRollback(volume.id().value(), false, OptionalLong.empty());
      case REPLACE -> replacements.cancel(volume);
      case DEMOTE -> {
        var _ = restores.orElseThrow().cancelDemotion(volume);
      }
      case RESTORE, IMPORT -> discard(stored, deadline);
      default -> throw new IllegalStateException(operation.kind() + " is never cancellable");
    }
  }

  /** At this revision only: once it is complete, an application may write to it. */
  private void discard(Versioned<VolumeRecord> stored, Deadline deadline) {
    VolumeRecord volume = stored.value();
    if (RestoreChanges.active(volume).isEmpty()) {
      throw new RefusedException(
          RefusedException.Kind.WRONG_STATE, "volume %s is complete", volume.spec().name());
    }
    if (lookup.claim(volume).isPresent() || volume.spec().claim().isPresent()) {
      throw new RefusedException(
          RefusedException.Kind.WRONG_STATE,
          "a claim waits for volume %s: delete the claim instead",
          lookup.displayName(volume));
    }
    try {
      volumes.delete(volume.id().value(), OptionalLong.of(stored.revision()), deadline);
    } catch (RefusedException refused) {
      if (refused.kind() == RefusedException.Kind.STALE) {
        throw new RefusedException(
            RefusedException.Kind.IN_PROGRESS, "the restore has advanced meanwhile. Retry.");
      }
      // The deletion is recorded, so a retry would find no operation.
      if (cluster.volume(volume.id()).filter(it -> !it.value().deleted()).isPresent()) {
        throw refused;
      }
    }
  }
}
