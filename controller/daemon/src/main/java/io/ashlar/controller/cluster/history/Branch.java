package io.ashlar.controller.cluster.history;

import io.ashlar.backup.Lineage;
import io.ashlar.backup.history.HistoryNotes;
import io.ashlar.backup.history.Reversion;
import io.ashlar.backup.history.VolumeLine;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.VolumeHistory;
import io.ashlar.controller.state.VolumeRecord;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One volume's part of a history. Pure.
 *
 * @param record empty if the volume is gone, or in another cluster
 * @param points oldest first
 */
public record Branch(
    String volume, Lineage lineage, Optional<VolumeRecord> record, List<RestorePoint> points)
    implements VolumeLine {
  /** A point, and since when the volume is known to have had its content. */
  record State(RestorePoint point, long sinceMillis) {}

  /** A promoted standby of the source that has no backup yet. */
  static Branch noted(Branch source, String cluster, String volume) {
    return new Branch(
        volume,
        Lineage.root(cluster).from(source.volume(), 0, true, source.lineage().cluster()),
        Optional.empty(),
        List.of());
  }

  @Override
  public long tipMillis() {
    return points.getLast().millis();
  }

  @Override
  public int tip() {
    return points.isEmpty() ? 0 : points.getLast().number();
  }

  public boolean hasData() {
    return points.stream().anyMatch(it -> !it.isTemporary());
  }

  @Override
  public boolean isHandedOver() {
    return points.stream()
        .filter(it -> it.number() == tip())
        .flatMap(it -> it.backup().stream())
        .anyMatch(BackupRecord::isFinal);
  }

  /** Whether only a note in a target tells of this volume. */
  boolean isOnlyNoted() {
    return record.isEmpty() && points.isEmpty();
  }

  /** Its name, after those of its claim's earlier volumes if they are known. */
  public Stream<String> names() {
    return Stream.concat(
        lineage.formerNames().stream(),
        Stream.concat(
                record.map(it -> it.spec().name()).stream(),
                backups().map(it -> it.manifest().volume().name()))
            .limit(1));
  }

  public Stream<BackupRecord> backups() {
    return points.stream().flatMap(it -> it.backup().stream());
  }

  List<String> notes() {
    return backups().flatMap(it -> it.notes().stream()).toList();
  }

  public boolean wasPromotedFrom(Branch other) {
    return lineage.promoted() && lineage.predecessor().equals(other.volume);
  }

  private List<Reversion> reversions() {
    return record
        .map(it -> VolumeHistory.of(it).reversions())
        .orElseGet(() -> HistoryNotes.reversions(notes()));
  }

  /** After a rollback, the content is that of its target and not of the newest point. */
  Optional<State> at(long millis, Predicate<RestorePoint> wanted) {
    Optional<RestorePoint> newest = newest(wanted.and(it -> it.millis() <= millis));
    Optional<Reversion> reversion = reversionAfter(newest, it -> it.atMillis() <= millis);
    return reversion.isPresent()
        ? upTo(reversion.get().snapshot(), wanted)
            .map(it -> new State(it, reversion.get().atMillis()))
        : newest.map(it -> new State(it, it.millis()));
  }

  /** That snapshot, or else the newest point from which it descends. */
  Optional<RestorePoint> upTo(int snapshot, Predicate<RestorePoint> wanted) {
    return Reversion.ancestor(
        snapshot, reversions(), points.stream().filter(wanted).toList(), RestorePoint::number);
  }

  private Optional<Reversion> reversionAfter(
      Optional<RestorePoint> point, Predicate<Reversion> among) {
    return reversions().reversed().stream()
        .filter(among)
        .findFirst()
        .filter(it -> it.lastSnapshot() >= point.map(RestorePoint::number).orElse(0));
  }

  public Optional<RestorePoint> newest(Predicate<RestorePoint> wanted) {
    return points.reversed().stream().filter(wanted).findFirst();
  }

  /** Whether a rollback has discarded the point's writes from the volume's last content. */
  public boolean isDiscarded(RestorePoint point) {
    return upTo(Lineage.EVERYTHING, it -> it.number() == point.number()).isEmpty();
  }

  /** The newest point that no rollback has discarded. */
  public Optional<RestorePoint> newestKept() {
    return upTo(Lineage.EVERYTHING, _ -> true);
  }

  /** Its backups without those that a rollback has discarded, oldest first. */
  public List<BackupRecord> keptBackups() {
    List<Reversion> reversions = reversions();
    return backups().filter(it -> !Reversion.isDiscarded(it.snapshot(), reversions)).toList();
  }
}
