package io.ashlar.controller.backup;

import io.ashlar.backup.Manifest;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.backup.BackupRecord;
import io.ashlar.controller.state.backup.BackupRecord.Phase;
import io.ashlar.model.VolumeParameter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses the backup that a new claim comes back from. Pure. */
final class ClaimBackups {
  private final List<BackupRecord> all;
  private final Set<String> restored;

  /**
   * @param all the backups in the target, of any claim
   * @param restored ids of the backups from which existing volumes of the same claim were restored
   */
  ClaimBackups(List<BackupRecord> all, Set<String> restored) {
    this.all = all;
    this.restored = restored;
  }

  /**
   * Empty only if the claim has never had a complete backup there.
   *
   * @throws RefusedException if it has backups, but none can be restored now
   */
  Optional<BackupRecord> choose(String namespace, String claim) {
    List<BackupRecord> newestFirst =
        all.stream()
            .filter(it -> isOf(it, namespace, claim))
            .filter(it -> it.phase() == Phase.READY || it.phase() == Phase.RUNNING)
            .sorted(Comparator.comparingLong(BackupRecord::createdMillis).reversed())
            .toList();
    if (newestFirst.isEmpty()) {
      return Optional.empty();
    }
    if (newestFirst.getFirst().phase() == Phase.RUNNING) {
      throw new RefusedException(
          Kind.IN_PROGRESS,
          "backup %s of this claim is still running",
          newestFirst.getFirst().id());
    }
    List<BackupRecord> usable = newestFirst.stream().filter(this::isUsable).toList();
    if (usable.isEmpty()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "all %d backups of claim %s/%s are damaged or belong to an incomplete group: see 'ashlar"
              + " backup list'. To start empty, label the claim %s=none",
          newestFirst.size(),
          namespace,
          claim,
          VolumeParameter.RESTORE_FROM.key());
    }
    return atRestoredInstant(newestFirst, usable.getFirst())
        .or(() -> Optional.of(usable.getFirst()));
  }

  /**
   * Another member of the group may have come back before the newest backup appeared. That binds
   * this claim only while the newest still has the member's old volume: once the restored one is
   * backed up in its place, the group has moved on.
   */
  private Optional<BackupRecord> atRestoredInstant(
      List<BackupRecord> candidates, BackupRecord newest) {
    Set<String> others =
        groupOf(newest)
            .map(BackupRecord::volumeId)
            .filter(it -> !it.equals(newest.volumeId()))
            .collect(Collectors.toSet());
    Optional<BackupRecord> bound =
        candidates.stream()
            .filter(
                candidate ->
                    groupOf(candidate)
                        .filter(it -> others.contains(it.volumeId()))
                        .anyMatch(it -> restored.contains(it.id())))
            .findFirst();
    if (bound.filter(it -> !it.good()).isPresent()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "another claim of the group was restored at the instant of backup %s, which is damaged:"
              + " delete the group's restored claims and create all of them again",
          bound.get().id());
    }
    return bound;
  }

  private boolean isUsable(BackupRecord backup) {
    return backup.good()
        && groupOf(backup).filter(BackupRecord::good).count() >= backup.manifest().groupSize();
  }

  private Stream<BackupRecord> groupOf(BackupRecord member) {
    return member.manifest().groupSize() == 1
        ? Stream.of(member)
        : all.stream().filter(it -> it.manifest().group().equals(member.manifest().group()));
  }

  static boolean isOf(BackupRecord backup, String namespace, String claim) {
    Manifest.Volume volume = backup.manifest().volume();
    return volume.namespace().equals(namespace) && volume.claim().equals(claim);
  }
}
