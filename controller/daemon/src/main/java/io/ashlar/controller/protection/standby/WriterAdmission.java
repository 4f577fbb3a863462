package io.ashlar.controller.protection.standby;

import io.ashlar.controller.cluster.history.Branch;
import io.ashlar.controller.cluster.history.ClaimHistory;
import io.ashlar.controller.cluster.history.Forks;
import io.ashlar.controller.cluster.history.Histories;
import io.ashlar.controller.cluster.history.RestorePoint;
import io.ashlar.controller.cluster.history.Rival;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.repository.UnreadableManifests;
import io.ashlar.controller.protection.standby.follow.Standby;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.VolumeHistory;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.TargetRecord;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The test that a volume passes before it takes writes: does it descend from the newest data in the
 * target that is not discarded? Callers list the target first. Only {@code --now} skips the test.
 */
public record WriterAdmission(BackupRecords catalog, Histories histories) {
  /** Reads the store, since the cache may not have the last listing yet. */
  public Forks forks() {
    return new Forks(histories.from(catalog.backups.list()));
  }

  /** For a demoted volume that is to keep its data. */
  void requireCancellable(VolumeRecord volume) {
    Forks forks = forks();
    List<Rival> rivals = forks.rivalsOf(volume);
    if (!rivals.isEmpty()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "cannot cancel the demotion of volume %s: a standby has taken over (%s). Fail back from"
              + " that cluster, or keep this data without its writes with 'ashlar backup promote"
              + " --now'",
          volume.spec().name(),
          rivals.getFirst().describe());
    }
    requireReadable(RestoreChanges.of(volume).source().target(), foreignVolumesAround(volume));
  }

  /** The volumes of other clusters that have held its data. */
  public List<String> foreignVolumesAround(VolumeRecord volume) {
    ClaimHistory history = histories.around(volume);
    return history.branches().stream()
        .filter(it -> !history.isOwn(it))
        .map(Branch::volume)
        .toList();
  }

  /** For a standby that has applied all that it can. */
  void requireNewest(VolumeRecord volume) {
    Restore restore = RestoreChanges.of(volume);
    Standby standby = Standby.of(catalog, volume, restore);
    try {
      Optional<String> loss = standby.loss();
      if (loss.isPresent()) {
        throw new RefusedException(Kind.WRONG_STATE, "%s", loss.get());
      }
      requireReadable(restore.source().target(), List.of(standby.followed()));
      requireNoLaterWriter(standby.followed());
    } catch (RefusedException refused) {
      throw new RefusedException(
          refused.kind(),
          "%s. With --now, the promotion takes the data of %s",
          refused.getMessage(),
          Instant.ofEpochSecond(restore.applied().orElseThrow().createdMillis() / 1000));
    }
  }

  /** A promotion elsewhere was only a rehearsal if the source has had backups since. */
  private void requireNoLaterWriter(String source) {
    ClaimHistory history =
        histories.of(
            "",
            List.of(),
            Stream.of(source, VolumeHistory.successorTerm(source))
                .flatMap(it -> catalog.withTerm(it).stream())
                .toList());
    Optional<Branch> followed = history.branch(source);
    if (followed.isEmpty()) {
      return;
    }
    for (Branch other : history.branches()) {
      Optional<RestorePoint> newest = other.newestKept();
      boolean replacesSource =
          other.wasPromotedFrom(followed.get())
              && other.covers(followed.get())
              && newest.isPresent()
              && newest.get().sequence() > followed.get().lineage().sequence();
      if (replacesSource && !history.isOwn(other)) {
        throw new RefusedException(
            Kind.WRONG_STATE,
            "cluster %s has taken over from its source: create a standby from backup %s",
            other.lineage().cluster(),
            newest.get().id());
      }
    }
  }

  /** Refuses if a manifest of one of these volumes is corrupt, since it may be the newest. */
  public void requireReadable(String target, Collection<String> volumes) {
    TargetRecord listed = catalog.target(target).value();
    if (volumes.stream().anyMatch(it -> UnreadableManifests.mayConcern(listed, it))) {
      throw new RefusedException(
          Kind.WRONG_STATE, "the target may have newer data: %s", listed.message());
    }
  }
}
