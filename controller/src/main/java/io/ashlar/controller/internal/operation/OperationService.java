package io.ashlar.controller.internal.operation;

import io.ashlar.control.v1.JobStatus;
import io.ashlar.controller.backup.BackupContext;
import io.ashlar.controller.backup.Backups;
import io.ashlar.controller.backup.Restores;
import io.ashlar.controller.internal.health.Availability;
import io.ashlar.controller.internal.operation.Operation.Kind;
import io.ashlar.controller.internal.operation.Operation.Status;
import io.ashlar.controller.internal.ports.ClaimObjects;
import io.ashlar.controller.internal.request.Deadline;
import io.ashlar.controller.internal.restore.ReplaceService;
import io.ashlar.controller.internal.rewind.RewindService;
import io.ashlar.controller.internal.rewind.RollbackService;
import io.ashlar.controller.internal.service.Services;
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
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.internal.Feature;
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
    RollbackService rollbacks,
    RewindService rewinds,
    ReplaceService replacements,
    Optional<Backups> backups,
    Optional<Restores> restores) {
  public static OperationService of(
      Services services, VolumeLookup lookup, Optional<BackupContext> backups) {
    return new OperationService(
        services.cluster(),
        lookup,
        services.claimObjects(),
        services.volumes(),
        services.rollbacks(),
        services.rewinds(),
        services.replacements(),
        backups.map(Backups::new),
        backups.map(Restores::new));
  }

  /** What the caller may see. */
  public record Visibility(
      Predicate<VolumeRecord> volume, Predicate<BackupRecord> backup, Predicate<String> namespace) {
    public static final Visibility ALL = new Visibility(_ -> true, _ -> true, _ -> true);
  }

  /** With those that have ended, while a record tells of them. Lazy, and without live progress. */
  public Stream<Operation> all(Visibility visible) {
    return Stream.concat(
        stored(visible),
        claims.stream()
            .flatMap(it -> it.migrations().stream())
            .filter(it -> visible.namespace.test(it.claim().split("/", 2)[0]))
            .map(RecordedOperations::ofMigration));
  }

  /** Those that the controller carries out. From the caches. */
  Stream<Operation> stored(Visibility visible) {
    return Stream.concat(
        cluster.volumes().cached().values().stream()
            .filter(it -> sees(visible, it))
            .flatMap(recorded(visible)::of),
        backups.stream()
            .flatMap(it -> it.list().stream())
            .filter(visible.backup)
            .flatMap(RecordedOperations::ofBackup));
  }

  private RecordedOperations recorded(Visibility visible) {
    return new RecordedOperations(
        id -> cluster.cachedVolume(id.value()).filter(visible.volume),
        lookup::displayName,
        cluster.volumes().allows(Feature.OPERATION_REVERSAL));
  }

  /** The first of its volumes that cannot serve it, with the reason. */
  Optional<String> unavailableVolume(Operation operation) {
    return operation.volumes().stream()
        .flatMap(
            subject ->
                cluster
                    .cachedVolume(subject.id())
                    .filter(VolumeRecord::visible)
                    .flatMap(
                        it ->
                            cluster.isSure(it)
                                ? Availability.blockingReason(it, cluster.health().of(it))
                                : Optional.of("has an unverified record"))
                    .map(it -> "volume %s, which %s".formatted(subject.name(), it))
                    .stream())
        .findFirst();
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
    return recorded(Visibility.ALL)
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
          case MOVE ->
              withResync(
                  status,
                  records.getFirst(),
                  records.getFirst().operations().moving().map(it -> it.to()).stream().toList());
          case REBUILD ->
              withResync(
                  status,
                  records.getFirst(),
                  RecordedOperations.rebuilding(records.getFirst()).stream()
                      .map(Member::replica)
                      .toList());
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

  private Status withResync(Status status, VolumeRecord volume, List<Long> replicas) {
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
              .filter(it -> replicas.contains(it.replica()))
              .findFirst()
              .map(it -> status.at(it.doneBytes(), it.doneBytes() + it.leftBytes()))
              .orElse(status);
    } catch (AgentException unknown) {
      return status;
    }
  }

  /**
   * Returns once the cancellation is recorded. Each kind checks again in its compare-and-set.
   *
   * @param force stop a rollback that cannot be reversed, and accept a mix of old and new blocks
   */
  public void cancel(Operation operation, boolean force, Deadline deadline) {
    if (operation.status().state() == Operation.State.CANCELLED) {
      return;
    }
    if (!operation.status().cancellable() && !(force && operation.rollsBack())) {
      throw new RefusedException(
          RefusedException.Kind.WRONG_STATE,
          "operation %s %s%s",
          operation.id(),
          operation.isRunning()
              ? "cannot be cancelled in the phase " + operation.status().phase()
              : "has ended",
          alternative(operation).map(it -> ": " + it).orElse(""));
    }
    if (operation.kind() == Kind.BACKUP) {
      backups.orElseThrow().cancel(backups.orElseThrow().get(operation.key()));
      return;
    }
    Versioned<VolumeRecord> stored = lookup.require(operation.volumes().getFirst().id());
    VolumeRecord volume = stored.value();
    switch (operation.kind()) {
      case REWIND -> rewinds.cancel(volume, force);
      case ROLLBACK -> rollbacks.cancel(volume.id().value(), force, OptionalLong.empty());
      case REPLACE -> replacements.cancel(volume);
      case DEMOTE -> {
        var _ = restores.orElseThrow().cancelDemotion(volume);
      }
      case RESTORE, IMPORT -> discard(stored, deadline);
      default -> throw new IllegalStateException(operation.kind() + " is never cancellable");
    }
  }

  private static Optional<String> alternative(Operation operation) {
    Optional<String> undo = operation.undo().map(it -> "undo it with 'ashlar " + it + "'");
    if (!operation.isRunning()) {
      return undo;
    }
    if (operation.rollsBack()) {
      return Optional.of(
          "add --force to stop it where it is, which can leave a mix of old and new blocks"
              + undo.map(it -> ", or " + it).orElse(""));
    }
    return switch (operation.kind()) {
      case SNAPSHOT -> Optional.of("delete the snapshot instead");
      case CLONE -> Optional.of("the clone is usable meanwhile; delete it to stop the copy");
      case MOVE, REBUILD ->
          Optional.of("drain its target node to have the replica placed elsewhere");
      case RESIZE -> Optional.of("it ends when its replicas return or are replaced");
      default -> undo;
    };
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
