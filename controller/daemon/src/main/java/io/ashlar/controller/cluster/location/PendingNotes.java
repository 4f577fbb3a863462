package io.ashlar.controller.cluster.location;

import io.ashlar.backup.Lineage;
import io.ashlar.backup.history.HistoryNotes;
import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.VolumeHistory;
import io.ashlar.controller.state.VolumeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the rewinds and promotions of this cluster that a target has yet to record.
 *
 * @param backupsOf a volume, from the cache
 */
public record PendingNotes(
    Records<VolumeRecord> volumes, Function<String, List<BackupRecord>> backupsOf) {
  private static final Predicate<VolumeRecord> NOTABLE =
      it -> !VolumeHistory.of(it).reversions().isEmpty() || promotion(it).isPresent();

  private static Optional<Lineage> promotion(VolumeRecord volume) {
    return VolumeHistory.of(volume).lineage().filter(Lineage::promoted);
  }

  /** Those on its predecessor. Only a promotion without a switchover leaves a second writer. */
  private Stream<String> promotionNotes(String volume, Lineage lineage) {
    List<String> notes = new ArrayList<>();
    if (!lineage.forkedFrom().isEmpty()) {
      notes.add(HistoryNotes.of(new HistoryNotes.Promotion(lineage.cluster(), volume)));
    }
    notes.add(
        HistoryNotes.of(new HistoryNotes.Takeover(lineage.cluster(), volume, lineage.forkPoint())));
    return notes.stream();
  }

  /** Each as {@code VOLUME/NOTE}. */
  public List<String> in(String target) {
    List<String> pending = new ArrayList<>();
    for (Versioned<VolumeRecord> stored : volumes.cached().where(NOTABLE)) {
      VolumeRecord volume = stored.value();
      String id = volume.id().value();
      pending.addAll(
          missing(
              target,
              id,
              VolumeHistory.withoutPending(volume).reversions().stream().map(HistoryNotes::of)));
      promotion(volume)
          .ifPresent(
              it -> pending.addAll(missing(target, it.predecessor(), promotionNotes(id, it))));
    }
    return pending;
  }

  private List<String> missing(String target, String volume, Stream<String> notes) {
    List<BackupRecord> backups =
        backupsOf.apply(volume).stream()
            .filter(it -> it.target().equals(target) && it.phase() == BackupRecord.Phase.READY)
            .toList();
    return notes
        .filter(note ->
            !backups.isEmpty() && backups.stream().noneMatch(it -> it.notes().contains(note)))
        .map(it -> volume + "/" + it)
        .toList();
  }
}
