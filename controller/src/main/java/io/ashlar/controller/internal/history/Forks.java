package io.ashlar.controller.internal.history;

import io.ashlar.backup.internal.Lineage;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.RestoreChanges;
import io.ashlar.controller.state.internal.VolumeHistory;
import io.ashlar.model.VolumeParameter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the data that competes with a volume in use, and records an operator's choice. */
public record Forks(Histories histories) {
  private static boolean isWritable(VolumeRecord volume) {
    return volume.visible() && RestoreChanges.unfinished(volume).isEmpty();
  }

  /** See {@link ClaimHistory#rivalsOf}. */
  public List<Branch> rivalsOf(VolumeRecord volume) {
    String id = volume.id().value();
    if (!isWritable(volume)
        || (VolumeHistory.of(volume).lineage().filter(Lineage::promoted).isEmpty()
            && histories.backups().withTerm().apply(VolumeHistory.successorTerm(id)).isEmpty())) {
      return List.of();
    }
    ClaimHistory history = histories.around(volume);
    return history.rivalsOf(history.branch(id).orElseThrow());
  }

  /** The backups of its claim that appeared in its restore-from target after it was provisioned. */
  public List<Branch> unknownTo(VolumeRecord volume) {
    Optional<String> target = restoreTarget(volume);
    Optional<Lineage> lineage = VolumeHistory.of(volume).lineage();
    if (!isWritable(volume) || target.isEmpty() || lineage.isEmpty()) {
      return List.of();
    }
    return histories.ofClaim(Histories.claimOf(volume)).heads().stream()
        .filter(it -> it.record().isEmpty() && !lineage.get().knows(it.volume()))
        .filter(
            it ->
                it.points().stream()
                    .anyMatch(
                        point ->
                            point.backup().filter(backup -> backup.isIn(target.get())).isPresent()))
        .toList();
  }

  public static Optional<String> restoreTarget(VolumeRecord volume) {
    String key = VolumeParameter.RESTORE_FROM.key();
    return Optional.ofNullable(
            volume.spec().labels().getOrDefault(key, volume.spec().parameters().get(key)))
        .filter(it -> !it.equals(VolumeParameter.RESTORE_FROM.defaultValue()));
  }

  /** The volume as the one that counts in this cluster, whatever the others write from now on. */
  public VolumeRecord acknowledged(VolumeRecord volume) {
    RestoreChanges.requireFinished(volume);
    List<Branch> others =
        Stream.concat(
                rivalsOf(volume).stream(),
                histories.ofClaim(Histories.claimOf(volume)).heads().stream())
            .filter(it -> it.record().isEmpty())
            .toList();
    Lineage lineage = histories.lineageOf(volume);
    for (Branch other : others) {
      lineage = lineage.superseding(other.volume(), other.lineage().sequence(), Lineage.EVERYTHING);
    }
    return others.isEmpty() ? volume : VolumeHistory.withLineage(volume, lineage);
  }
}
