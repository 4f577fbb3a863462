package io.ashlar.controller.protection.drill;

import io.ashlar.controller.protection.restore.DrillRunner;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.Drill;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.ScheduleSpec;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a schedule's drills have shown about one volume. Pure.
 *
 * @param backups the schedule's complete backups of the volume, newest first; at least one
 * @param dueMillis a backup from this time on is to be drilled
 * @param overdueMillis by this time a second drill after the last proof was due
 */
public record DrillState(
    String schedule,
    ScheduleSpec spec,
    VolumeRecord volume,
    List<BackupRecord> backups,
    long dueMillis,
    long overdueMillis) {
  /** The problems that {@link DrillRunner} and a cancellation record. */
  private static final Pattern NOT_CARRIED_OUT =
      Pattern.compile("could not be (restored|verified|created)|did not finish|cancelled");

  public static Optional<BackupRecord> provenAmong(List<BackupRecord> newestFirst) {
    return newestFirst.stream()
        .filter(it -> it.good() && it.drill().filter(Drill::passed).isPresent())
        .findFirst();
  }

  /** Retention spares a running drill, the last result and the last proof. */
  public static List<BackupRecord> keptAmong(List<BackupRecord> newestFirst) {
    return Stream.of(
            newestFirst.stream().filter(BackupRecord::drilling),
            lastAmong(newestFirst).stream(),
            provenAmong(newestFirst).stream())
        .flatMap(it -> it)
        .toList();
  }

  private static Optional<BackupRecord> lastAmong(List<BackupRecord> newestFirst) {
    return newestFirst.stream().filter(it -> it.drill().isPresent() && !it.drilling()).findFirst();
  }

  /** The newest backup that has passed a drill and is not damaged. */
  public Optional<BackupRecord> proven() {
    return provenAmong(backups);
  }

  /** When that drill ended. */
  public Optional<Long> provenMillis() {
    return proven().flatMap(BackupRecord::drill).map(Drill::finishedMillis);
  }

  /** The newest drill that has ended. */
  public Optional<Drill> last() {
    return lastAmong(backups).flatMap(BackupRecord::drill);
  }

  /** Why the last drill failed; empty if it did not. */
  public Optional<String> failure() {
    return last().map(Drill::problem).filter(it -> !it.isEmpty());
  }

  /**
   * The newest backup, if its drill could not be carried out. A drill that found errors in the
   * backup would only find them again.
   */
  public Optional<BackupRecord> repeatable() {
    BackupRecord newest = backups.getFirst();
    boolean failed =
        newest.drill().filter(it -> NOT_CARRIED_OUT.matcher(it.problem()).find()).isPresent();
    return failed && newest.good() && !newest.busy() && !running()
        ? Optional.of(newest)
        : Optional.empty();
  }

  public boolean running() {
    return backups.stream().anyMatch(BackupRecord::drilling);
  }

  /** The backup to drill now. After a failure that is the next one, whatever the interval. */
  public Optional<BackupRecord> due() {
    return Optional.of(backups.getFirst())
        .filter(
            it -> !spec.suspend() && !running() && it.good() && !it.busy() && it.drill().isEmpty())
        .filter(it -> failure().isPresent() || it.createdMillis() >= dueMillis);
  }

  /** Only while backups are made: that they have stopped is reported separately. */
  public boolean overdue() {
    return !spec.suspend() && backups.getFirst().createdMillis() >= overdueMillis;
  }
}
