package io.ashlar.controller.state;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which requests an unfinished operation excludes from its volume. Callers check the record that
 * their compare-and-set replaces. Pure.
 */
public final class Exclusion {
  private Exclusion() {}

  /** The columns of the table. */
  public enum Request {
    ATTACH,
    DETACH,
    SNAPSHOT,
    BACKUP,
    EXPAND,
    ROLLBACK,
    REWIND,
    REPLACE,
    DEMOTE,
    DELETE
  }

  /** The rows: operations, divided where their phases exclude different requests. */
  public enum Stage {
    RESTORING,
    STANDBY_APPLYING,
    STANDBY,
    DEMOTING,
    DEMOTED,
    ROLLBACK_IN_DOUBT,
    REWIND_PREPARING,
    REWIND_FINISHING,
    ROLLING_BACK,
    ROLLBACK_QUEUED,
    ROLLBACK_DEFERRED,
    REPLACE_WAITING,
    REPLACING,
    MIGRATING,
    REPAIRING
  }

  /** After WAIT the caller retries; after NO a user has to act or decide. */
  public enum Verdict {
    YES,
    WAIT,
    NO
  }

  private static final Map<Stage, List<Verdict>> TABLE =
      parse(
          """
                            ATTACH DETACH SNAPSHOT BACKUP EXPAND ROLLBACK REWIND REPLACE DEMOTE DELETE
          RESTORING         NO     NO     NO       NO     .      NO       NO     NO      NO     .
          STANDBY_APPLYING  NO     NO     WAIT     WAIT   .      NO       NO     NO      NO     .
          STANDBY           NO     NO     .        .      .      NO       NO     NO      NO     .
          DEMOTING          NO     NO     .        NO     .      NO       NO     NO      .      .
          DEMOTED           NO     NO     .        NO     .      NO       NO     NO      NO     .
          ROLLBACK_IN_DOUBT NO     .      NO       .      .      .        .      .       NO     .
          REWIND_PREPARING  WAIT   .      .        .      .      NO       NO     NO      NO     NO
          REWIND_FINISHING  WAIT   .      .        .      .      NO       .      NO      NO     NO
          ROLLING_BACK      WAIT   WAIT   WAIT     .      .      .        .      NO      WAIT   .
          ROLLBACK_QUEUED   .      .      WAIT     .      .      .        .      NO      WAIT   .
          ROLLBACK_DEFERRED .      .      NO       .      .      .        .      .       NO     .
          REPLACE_WAITING   .      .      .        .      .      NO       NO     NO      NO     NO
          REPLACING         WAIT   .      .        .      WAIT   NO       NO     NO      NO     NO
          MIGRATING         .      .      .        .      .      .        NO     NO      .      .
          REPAIRING         WAIT   .      .        .      .      NO       NO     NO      NO     NO
          """);

  private static Map<Stage, List<Verdict>> parse(String table) {
    return table
        .lines()
        .skip(1)
        .map(it -> List.of(it.split(" +")))
        .collect(
            Collectors.toUnmodifiableMap(
                row -> Stage.valueOf(row.getFirst()),
                row ->
                    row.stream()
                        .skip(1)
                        .map(it -> it.equals(".") ? Verdict.YES : Verdict.valueOf(it))
                        .toList()));
  }

  public static Verdict verdict(Stage running, Request request) {
    return TABLE.get(running).get(List.of(Request.values()).indexOf(request));
  }

  /** Never MIGRATING: the CLI records that outside the volume's record. */
  public static List<Stage> stagesOf(VolumeRecord volume) {
    return Stream.of(
            RestoreChanges.unfinished(volume)
                .map(it -> RestoreChanges.isStale(volume) ? Stage.RESTORING : stageOf(it)),
            Rewind.unfinished(volume)
                .map(it -> it.precedesRollback() ? Stage.REWIND_PREPARING : Stage.REWIND_FINISHING),
            rollbackStage(volume),
            Replacement.unfinished(volume)
                .map(it -> it.holds(volume) ? Stage.REPLACING : Stage.REPLACE_WAITING),
            FileSystemRepair.isRunning(volume)
                ? Optional.of(Stage.REPAIRING)
                : Optional.<Stage>empty())
        .flatMap(Optional::stream)
        .toList();
  }

  private static Stage stageOf(Restore restore) {
    if (restore.demoted()) {
      return restore.phase() == Restore.Phase.DEMOTING ? Stage.DEMOTING : Stage.DEMOTED;
    }
    if (restore.follows()) {
      return restore.consistent() ? Stage.STANDBY : Stage.STANDBY_APPLYING;
    }
    return Stage.RESTORING;
  }

  private static Optional<Stage> rollbackStage(VolumeRecord volume) {
    if (RollbackJob.isRunning(volume)) {
      return Optional.of(RollbackJob.holds(volume) ? Stage.ROLLING_BACK : Stage.ROLLBACK_QUEUED);
    }
    return Optional.of(
            RecoveredRollback.isInDoubt(volume) ? Stage.ROLLBACK_IN_DOUBT : Stage.ROLLBACK_DEFERRED)
        .filter(_ -> volume.membership().rollback() != 0);
  }

  /**
   * @throws RefusedException IN_PROGRESS for WAIT, and WRONG_STATE for NO
   */
  public static void require(VolumeRecord volume, Request request) {
    stagesOf(volume).forEach(it -> require(volume, it, request));
  }

  /** The same for one stage. */
  public static void require(VolumeRecord volume, Stage running, Request request) {
    Verdict verdict = verdict(running, request);
    String name = volume.displayName();
    if (verdict == Verdict.WAIT) {
      throw new RefusedException(
          RefusedException.Kind.IN_PROGRESS,
          "volume %s %s. Retry.",
          name,
          running == Stage.STANDBY_APPLYING
              ? "is a standby that is applying a backup"
              : reason(volume, running));
    }
    if (verdict == Verdict.NO) {
      throw new RefusedException(
          RefusedException.Kind.WRONG_STATE, "volume %s %s", name, reason(volume, running));
    }
  }

  private static String reason(VolumeRecord volume, Stage running) {
    String progress = "; 'ashlar operation list' shows the progress";
    return switch (running) {
      case RESTORING, STANDBY_APPLYING, STANDBY, DEMOTING, DEMOTED ->
          "cannot be used: " + RestoreChanges.obstacle(volume).orElseThrow();
      case ROLLBACK_IN_DOUBT ->
          "cannot be used: " + RecoveredRollback.obstacle(volume).orElseThrow();
      case ROLLING_BACK, ROLLBACK_QUEUED ->
          "has a rollback that is still in progress"
              + RollbackJob.blockingReason(volume).map(it -> ": " + it).orElse(progress);
      case ROLLBACK_DEFERRED ->
          "has a pending rollback, which runs at its next attachment: attach it first, or cancel"
              + " the rollback";
      case REWIND_PREPARING, REWIND_FINISHING ->
          "is being rewound to snapshot '%s'%s"
              .formatted(volume.rewind().orElseThrow().snapshotName(), progress);
      case REPLACE_WAITING, REPLACING ->
          "is part of a restore that replaces the data of a claim" + progress;
      case REPAIRING ->
          "has a file system repair in progress; repeat 'ashlar volume repair' to follow it";
      case MIGRATING ->
          "has an unfinished migration: finish it with 'kubectl ashlar migrate', or add --rollback";
    };
  }
}
