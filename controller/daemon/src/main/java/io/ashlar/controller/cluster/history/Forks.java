package io.ashlar.controller.cluster.history;

import io.ashlar.backup.Lineage;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.VolumeHistory;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.VolumeParameter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the data that competes with a volume in use, and records an operator's choice. */
public record Forks(Histories histories) {
  private static boolean isWritable(VolumeRecord volume) {
    return volume.visible() && RestoreChanges.unfinished(volume).isEmpty();
  }

  /** The rivals of a volume that takes writes. */
  public List<Rival> splitBrainOf(VolumeRecord volume) {
    return isWritable(volume) ? rivalsOf(volume) : List.of();
  }

  /** Among the volumes that it has exchanged roles with. */
  public List<Rival> rivalsOf(VolumeRecord volume) {
    String id = volume.id().value();
    boolean wasStandby = histories.lineageOf(volume).promoted();
    if (!wasStandby
        && histories.backups().withTerm().apply(VolumeHistory.successorTerm(id)).isEmpty()) {
      return List.of();
    }
    Divergence divergence = divergence(histories.around(volume), volume);
    return divergence.rivals().stream().filter(it -> divergence.sharesRole(it.branch())).toList();
  }

  /**
   * A member of a mirror also competes with every volume of its claim or name in the mirror's
   * target, such as one that was restored instead of promoted.
   */
  public List<Rival> rivalsOfMember(VolumeRecord volume, String target) {
    Divergence divergence = divergence(histories.withNamesakes(volume), volume);
    return divergence.rivals().stream()
        .filter(rival ->
            divergence.sharesRole(rival.branch())
                || rival.branch().backups().anyMatch(it -> it.isIn(target)))
        .toList();
  }

  /**
   * Its demoted source, if a promotion has skipped that one's last writes and it still keeps them.
   */
  public Optional<Branch> skippedBy(VolumeRecord volume) {
    Divergence divergence = divergence(histories.withNamesakes(volume), volume);
    Branch writer = divergence.writer();
    for (Branch source : divergence.history().branches()) {
      boolean isAhead =
          source.newestKept().filter(it -> it.number() > writer.lineage().forkPoint()).isPresent();
      if (writer.wasPromotedFrom(source)
          && source.isHandedOver()
          && isAhead
          && !divergence.history().isOwn(source)) {
        return Optional.of(source);
      }
    }
    return Optional.empty();
  }

  /** The volumes that have discarded their last writes in a resync, and are not superseded yet. */
  public List<Branch> followersOf(VolumeRecord volume) {
    Divergence divergence = divergence(histories.withNamesakes(volume), volume);
    Set<String> rivals =
        divergence.rivals().stream().map(it -> it.branch().volume()).collect(Collectors.toSet());
    List<Branch> followers = new ArrayList<>();
    for (Branch other : divergence.history().branches()) {
      boolean resynced = other.isHandedOver() && other.isDiscarded(other.points().getLast());
      if (resynced
          && !divergence.history().isOwn(other)
          && !rivals.contains(other.volume())
          && !divergence.writer().covers(other)) {
        followers.add(other);
      }
    }
    return followers;
  }

  private static Divergence divergence(ClaimHistory history, VolumeRecord volume) {
    return new Divergence(history, history.branch(volume.id().value()).orElseThrow());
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
        .filter(it ->
            it.points().stream()
                .anyMatch(point ->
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
                divergence(histories.withNamesakes(volume), volume).rivals().stream()
                    .map(Rival::branch),
                histories.ofClaim(Histories.claimOf(volume)).heads().stream())
            .filter(it -> it.record().isEmpty())
            .toList();
    Lineage lineage = histories.lineageOf(volume);
    long ofStandby = lineage.sequence() + 1; // a note does not give it
    for (Branch other : others) {
      long sequence = other.isOnlyNoted() ? ofStandby : other.lineage().sequence();
      lineage = lineage.superseding(other.volume(), sequence, Lineage.EVERYTHING);
    }
    return others.isEmpty() ? volume : VolumeHistory.withLineage(volume, lineage);
  }
}
