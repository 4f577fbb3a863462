package io.ashlar.controller.status.operation;

import io.ashlar.backup.Manifest;
import io.ashlar.controller.cluster.history.Histories;
import io.ashlar.controller.platform.ClaimObjects;
import io.ashlar.controller.protection.rewind.RollbackTransitions;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.HealthReport;
import io.ashlar.controller.state.Operations;
import io.ashlar.controller.state.Replacement;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.Rewind;
import io.ashlar.controller.state.RollbackJob;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.SnapshotTerms;
import io.ashlar.controller.state.SourceLink;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.status.operation.Operation.Kind;
import io.ashlar.controller.status.operation.Operation.Status;
import io.ashlar.controller.status.operation.Operation.Subject;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.VolumeId;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads operations off the records that drive them. Pure.
 *
 * @param records finds the other volumes of an operation
 * @param claimed whether a claim has the volume, which a cancellation then must not delete
 * @param restartable whether the volume's incomplete replicas can be deleted
 */
record RecordedOperations(
    Function<VolumeId, Optional<VolumeRecord>> records,
    Function<VolumeRecord, String> names,
    Predicate<VolumeRecord> claimed,
    Predicate<VolumeRecord> restartable) {
  /** An operation on several volumes comes from one of them. */
  Stream<Operation> of(VolumeRecord volume) {
    Stream<Operation> replacement =
        volume
            .replacement()
            .filter(it -> it.displaces(volume))
            .map(it -> replacement(volume, it))
            .stream();
    if (!volume.visible()) {
      return replacement;
    }
    return Stream.concat(
        replacement,
        Stream.of(
                volume.rewind().flatMap(it -> rewind(volume, it)),
                rollback(volume),
                rebuild(volume),
                volume
                    .spec()
                    .restore()
                    .filter(_ -> Replacement.unfinished(volume).isEmpty())
                    .map(it -> restore(volume, it)),
                SnapshotChanges.next(volume)
                    .filter(it -> !it.hidden() && Rewind.unfinished(volume).isEmpty())
                    .map(it ->
                        on(
                            volume,
                            Kind.SNAPSHOT,
                            it.name(),
                            it.name(),
                            Status.running(
                                "taking",
                                "",
                                !it.name().startsWith(BackupRecord.SNAPSHOT_PREFIX)))),
                volume
                    .source()
                    .filter(_ -> SourceLink.blocksSnapshots(volume))
                    .map(_ ->
                        on(
                            volume,
                            Kind.CLONE,
                            "",
                            "",
                            Status.running("reading-source", "", isDiscardable(volume)))),
                volume.operations().expanding().map(it -> resize(volume, it)),
                volume
                    .operations()
                    .moving()
                    .map(it ->
                        on(
                            volume,
                            Kind.MOVE,
                            Long.toString(it.to()),
                            volume
                                .membership()
                                .member(it.to())
                                .map(to -> "to node " + to.node())
                                .orElse(""),
                            Status.running("copying", "", true))))
            .flatMap(Optional::stream));
  }

  private Operation on(VolumeRecord volume, Kind kind, String key, String detail, Status status) {
    return new Operation(
        kind,
        volume.id() + "/" + key,
        List.of(subject(volume)),
        detail,
        Optional.empty(),
        status,
        Optional.empty());
  }

  private boolean isDiscardable(VolumeRecord clone) {
    return Cancellation.isRepeatable(clone, it -> records.apply(it.volume()))
        && !claimed.test(clone);
  }

  private Subject subject(VolumeRecord volume) {
    return new Subject(volume.id().value(), names.apply(volume));
  }

  /** The replicas that are catching up, other than the target of a move. */
  static List<Member> rebuilding(VolumeRecord volume) {
    return volume.membership().members().stream()
        .filter(it ->
            it.state() == ReplicaState.SYNCING
                && volume.operations().moving().filter(move -> move.to() == it.replica()).isEmpty())
        .toList();
  }

  private Optional<Operation> rebuild(VolumeRecord volume) {
    List<NodeId> nodes = rebuilding(volume).stream().map(Member::node).toList();
    return nodes.isEmpty()
        ? Optional.empty()
        : Optional.of(
            on(
                volume,
                Kind.REBUILD,
                "",
                "on " + HealthReport.names(nodes),
                Status.running("copying", "", restartable.test(volume))));
  }

  private Operation resize(VolumeRecord volume, Operations.Expanding expanding) {
    List<NodeId> nodes =
        volume.replicas().stream()
            .filter(it -> expanding.replicas().contains(it.replica()))
            .map(Member::node)
            .toList();
    return on(
        volume,
        Kind.RESIZE,
        "",
        "",
        Status.running(
            "applying",
            nodes.isEmpty() ? "" : "the replicas on " + HealthReport.names(nodes),
            false));
  }

  private Optional<Operation> rewind(VolumeRecord volume, Rewind rewind) {
    List<VolumeRecord> members = Rewind.members(volume, records);
    if (!members.getFirst().id().equals(volume.id())) {
      return Optional.empty();
    }
    String suffix = SnapshotTerms.memberName("", volume.id());
    boolean undoable =
        members.stream()
            .map(it -> it.rewind().orElseThrow())
            .allMatch(it -> !it.precedesRollback() && !it.safetySnapshot().isEmpty());
    return Optional.of(
        new Operation(
            Kind.REWIND,
            volume.id() + "/" + rewind.requestedMillis(),
            members.stream().map(this::subject).toList(),
            "to snapshot " + rewind.snapshotName().replace(suffix, ""),
            Optional.of(rewind.requestedMillis()),
            rewindStatus(members),
            Optional.of(
                    "volume rewind %s --to %s"
                        .formatted(
                            members.stream().map(names).sorted().collect(Collectors.joining(" ")),
                            rewind.safetySnapshot().replace(suffix, "")))
                .filter(_ -> undoable)));
  }

  private Status rewindStatus(List<VolumeRecord> members) {
    boolean reverses = Rewind.isReversible(members);
    List<Rewind> all = members.stream().map(it -> it.rewind().orElseThrow()).toList();
    Rewind.Phase phase =
        all.stream().map(Rewind::phase).min(Comparator.naturalOrder()).orElseThrow();
    if (all.stream().anyMatch(Rewind::precedesRollback)) {
      return Status.running(
          phase == Rewind.Phase.STOPPING ? "stopping" : "saving",
          "",
          all.getFirst().precedesRollback() || reverses);
    }
    List<VolumeRecord> rolling = members.stream().filter(Rewind::isRollingBack).toList();
    if (!rolling.isEmpty()) {
      return rollbackStatus(
          rolling,
          reverses || (members.size() == 1 && rolling.getFirst().membership().canCancelRollback()));
    }
    if (phase == Rewind.Phase.STARTING && members.stream().anyMatch(RollbackJob::isRunning)) {
      return Status.running("reversing", "", false);
    }
    return phase == Rewind.Phase.STARTING
        ? Status.running(
            "releasing",
            members.stream().anyMatch(VolumeRecord::shared)
                ? "the NFS clients' caches to expire"
                : "unused attachments to end",
            false)
        : Status.ended(
            all.stream()
                .map(Rewind::failure)
                .filter(it -> !it.isEmpty())
                .min(Comparator.comparing(Rewind.CANCELLED::equals))
                .orElse(""));
  }

  private static Status rollbackStatus(List<VolumeRecord> volumes, boolean cancellable) {
    return Status.running(
        volumes.stream().anyMatch(RollbackJob::isRunning) ? "rolling-back" : "pending",
        volumes.stream()
            .flatMap(it -> RollbackJob.blockingReason(it).stream())
            .findFirst()
            .orElse(""),
        cancellable && volumes.stream().noneMatch(RollbackTransitions::isAttached));
  }

  private Optional<Operation> rollback(VolumeRecord volume) {
    return volume
        .snapshots()
        .numbered(volume.membership().rollback())
        .filter(_ -> !Rewind.isRollingBack(volume) && RestoreChanges.unfinished(volume).isEmpty())
        .map(it ->
            on(
                volume,
                Kind.ROLLBACK,
                Integer.toString(it.number()),
                "to snapshot " + it.name(),
                rollbackStatus(List.of(volume), volume.membership().canCancelRollback())));
  }

  private Operation replacement(VolumeRecord displaced, Replacement state) {
    Status status =
        switch (state.phase()) {
          case WAITING ->
              Status.running(
                  "restoring",
                  records
                      .apply(state.incoming())
                      .flatMap(RestoreChanges::unfinished)
                      .map(it -> it.attempt().message())
                      .orElse(""),
                  true);
          case SWITCHING ->
              state.failure().isEmpty()
                  ? Status.running(
                      "switching",
                      "the claim's scheduled pods to be deleted",
                      state.together().isEmpty())
                  : Status.running(
                      "reversing",
                      "Kubernetes to accept PersistentVolume " + state.before().volumeName(),
                      false);
          case STOPPING, RELEASING ->
              Status.running(text(state.phase()), "", state.precedesSwitch());
          case ENDED -> Status.ended(state.failure());
        };
    return new Operation(
        Kind.REPLACE,
        displaced.id() + "/" + state.requestedMillis(),
        List.of(new Subject(displaced.id().value(), state.before().claim().qualifiedName())),
        "by volume " + state.incoming(),
        Optional.of(state.requestedMillis()),
        status,
        Optional.of("trash restore %s --replace".formatted(displaced.id()))
            .filter(_ -> displaced.trashed() && state.failure().isEmpty()));
  }

  /** The kind follows from the source, so that the id lasts through the phases. */
  private Operation restore(VolumeRecord volume, Restore restore) {
    Restore.Phase phase = restore.phase();
    boolean fromBackup = Manifest.isId(restore.source().id());
    Kind kind =
        phase == Restore.Phase.DRILL
            ? Kind.DRILL
            : fromBackup ? Kind.RESTORE : restore.wasPrimary() ? Kind.DEMOTE : Kind.IMPORT;
    String problem = RestoreChanges.problem(volume);
    boolean cancellable =
        !RestoreChanges.isStale(volume)
            && switch (phase) {
              case DEMOTING, DEMOTED, DRILL, PROMOTING -> true;
              case RESTORING, IMPORTING, STANDBY ->
                  holdsNothing(restore)
                      && (RestoreChanges.hasFailed(volume) || !claimed.test(volume));
              case TAKING_OVER, RESUMING, DONE -> false;
            };
    Status status =
        RestoreChanges.hasFailed(volume)
            ? new Status(Operation.State.FAILED, "", problem, cancellable, 0, 0)
            : switch (phase) {
              case DONE -> Status.ended("");
              case STANDBY, DEMOTED ->
                  Status.running(
                      text(phase), problem.isEmpty() ? "a promotion" : problem, cancellable);
              case DRILL ->
                  Status.running(
                      restore.checking() ? "checking" : "restoring", problem, cancellable);
              default -> Status.running(text(phase), problem, cancellable);
            };
    return on(
        volume,
        kind,
        restore.source().id(),
        fromBackup ? "from backup " + restore.source().id() : "",
        status);
  }

  /** Whether the restore would leave no usable data behind if it ended now. */
  static boolean holdsNothing(Restore restore) {
    return switch (restore.phase()) {
      case RESTORING, IMPORTING -> true;
      case STANDBY -> restore.applied().isEmpty() && !restore.wasPrimary();
      default -> false;
    };
  }

  static Stream<Operation> ofBackup(BackupRecord backup) {
    String problem = backup.attempt().message();
    Status made =
        switch (backup.phase()) {
          case PENDING -> Status.running("snapshotting", problem, true);
          case RUNNING ->
              Status.running("uploading", problem, true)
                  .at(backup.doneBytes(), backup.totalBytes());
          case READY -> Status.ended("");
          case FAILED -> Status.ended(problem.isEmpty() ? "the backup failed" : problem);
          case DELETING -> Status.running("deleting", problem, false);
        };
    Optional<Status> verified =
        switch (backup.verification()) {
          case NONE -> Optional.empty();
          case RUNNING ->
              Optional.of(
                  Status.running("reading", problem, true)
                      .at(backup.doneBytes(), backup.totalBytes()));
          case PASSED -> Optional.of(Status.ended(""));
          case DAMAGED, FAILED ->
              Optional.of(
                  Status.ended(
                      problem.equals(Rewind.CANCELLED)
                          ? problem
                          : "the backup did not pass: " + backup.problem()));
        };
    String claim = Histories.claimOf(backup);
    List<Subject> volume =
        List.of(
            new Subject(
                backup.volumeId(), claim.isEmpty() ? backup.manifest().volume().name() : claim));
    String name = backup.manifest().name();
    return Stream.concat(
        Stream.of(
            new Operation(
                Kind.BACKUP,
                backup.id(),
                volume,
                name,
                Optional.of(backup.createdMillis()),
                made,
                Optional.empty())),
        verified
            .map(it ->
                new Operation(
                    Kind.VERIFY, backup.id(), volume, name, Optional.empty(), it, Optional.empty()))
            .stream());
  }

  static Operation ofMigration(ClaimObjects.Migration migration) {
    String command = "migrate " + migration.claim();
    return new Operation(
        Kind.MIGRATE,
        migration.claim(),
        List.of(new Subject("", migration.claim())),
        "",
        Optional.of(migration.startedMillis()),
        migration.isDone()
            ? Status.ended("")
            : Status.running(
                migration.phase(), "the command 'kubectl ashlar %s'".formatted(command), false),
        Optional.of(command + " --rollback"));
  }

  private static String text(Enum<?> phase) {
    return phase.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
