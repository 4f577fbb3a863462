package io.ashlar.controller.internal.history;

import io.ashlar.backup.internal.Lineage;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.BackupRecord;
import io.ashlar.controller.state.internal.VolumeHistory;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * One volume's part of a history. Pure.
 *
 * @param record empty if the volume is gone, or in another cluster
 * @param points oldest first
 */
public record Branch(
    String volume, Lineage lineage, Optional<VolumeRecord> record, List<RestorePoint> points) {
  /** A point, and since when the volume is known to have had its content. */
  record State(RestorePoint point, long sinceMillis) {}

  /** The number of its newest point. */
  public int tip() {
    return points.isEmpty() ? 0 : points.getLast().number();
  }

  public boolean hasData() {
    return points.stream().anyMatch(it -> !it.isTemporary());
  }

  /** Whether it ends with a final backup, which invites another cluster to continue. */
  public boolean isHandedOver() {
    return points.stream()
        .filter(it -> it.number() == tip())
        .flatMap(it -> it.backup().stream())
        .anyMatch(BackupRecord::isFinal);
  }

  /** Whether this one's lineage accounts for all that the other holds. */
  boolean covers(Branch other) {
    return lineage.supersededUpTo(other.volume) >= other.tip();
  }

  boolean wasPromotedFrom(Branch other) {
    return lineage.promoted() && lineage.predecessor().equals(other.volume);
  }

  private List<VolumeHistory.Reversion> reversions() {
    return record.map(VolumeHistory::of).orElse(VolumeHistory.NONE).reversions();
  }

  /** After a rollback, the content is that of its target and not of the newest point. */
  Optional<State> at(long millis, Predicate<RestorePoint> wanted) {
    Optional<RestorePoint> newest = newest(wanted.and(it -> it.millis() <= millis));
    Optional<VolumeHistory.Reversion> reversion =
        reversionAfter(newest, it -> it.atMillis() <= millis);
    return reversion.isPresent()
        ? upTo(reversion.get().snapshot(), wanted)
            .map(it -> new State(it, reversion.get().atMillis()))
        : newest.map(it -> new State(it, it.millis()));
  }

  /** That snapshot, or else the newest point from which it descends. */
  Optional<RestorePoint> upTo(int snapshot, Predicate<RestorePoint> wanted) {
    Optional<RestorePoint> newest = newest(wanted.and(it -> it.number() <= snapshot));
    return reversionAfter(newest, it -> it.lastSnapshot() < snapshot)
        .map(it -> upTo(it.snapshot(), wanted))
        .orElse(newest);
  }

  private Optional<VolumeHistory.Reversion> reversionAfter(
      Optional<RestorePoint> point, Predicate<VolumeHistory.Reversion> among) {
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
}
