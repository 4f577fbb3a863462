package io.ashlar.controller.protection.mirror;

import io.ashlar.controller.cluster.history.Histories;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.repository.Movers;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.backup.MirrorRecord;
import io.ashlar.controller.state.backup.MirrorRecord.Phase;
import java.util.Optional;

/** The steps of a mirror that has standbys. Each returns the next record. */
public record MirrorStandbySteps(
    BackupRecords catalog,
    Histories histories,
    MirrorAdmission admission,
    MirrorFollower follower,
    MirrorFailover failover,
    MirrorResync resync) {

  MirrorRecord start(MirrorRecord mirror, MirrorVolumes volumes) {
    boolean resyncs = mirror.spec().resync() && resync.hasRival(volumes);
    return mirror.in(resyncs || !volumes.demoted().isEmpty() ? Phase.DEMOTING : Phase.STANDBY);
  }

  MirrorRecord follow(MirrorRecord mirror, MirrorVolumes volumes, MirrorMemory memory) {
    // The flag may be left from an earlier demotion, so it must not undo a promotion by hand.
    if (mirror.spec().resync() && resync.hasSuccessor(volumes)) {
      return mirror.in(Phase.DEMOTING).withoutGroups();
    }
    MirrorSource source = cachedSource(mirror);
    // With standbys beside them, such volumes could neither be admitted nor demoted.
    boolean wasPrimary = volumes.standbys().isEmpty() && resync.hasExchangedRoles(volumes);
    MirrorRecord next = wasPrimary ? mirror.saying("") : followed(mirror, volumes, source);
    // What would refuse a failover is reported before one is needed.
    try {
      admission.requireComplete(next, volumes, source);
      if (!next.stuck() && next.held().isPresent()) {
        memory.checkLately(
            volumes, () -> failover.requireBindable(next.spec(), next.held().get(), volumes));
      }
      return next;
    } catch (RefusedException | IllegalArgumentException refusal) {
      return MirrorTransitions.refused(next, refusal);
    }
  }

  private MirrorSource cachedSource(MirrorRecord mirror) {
    return MirrorSource.of(mirror.spec(), catalog.backups.cached().all(), histories);
  }

  private MirrorRecord followed(MirrorRecord mirror, MirrorVolumes volumes, MirrorSource source) {
    MirrorRecord next = follower.follow(mirror, volumes, source);
    try {
      resync.followRivals(volumes);
      return next;
    } catch (RefusedException | IllegalArgumentException refusal) {
      return MirrorTransitions.refused(next, refusal);
    }
  }

  MirrorRecord beginFailover(MirrorRecord mirror, MirrorVolumes volumes) {
    boolean writesAlready = volumes.standbys().isEmpty() && !volumes.writable().isEmpty();
    return writesAlready ? mirror.in(Phase.NEW).withoutGroups() : mirror.in(Phase.CATCHING_UP);
  }

  MirrorRecord catchUp(MirrorRecord mirror, MirrorVolumes volumes, MirrorMemory memory) {
    if (!mirror.spec().promotesNow()) {
      return memory.afterListing(mirror, () -> withNewestGroup(mirror, volumes, memory));
    }
    MirrorRecord pruned = MirrorFollower.pruned(mirror, volumes);
    if (pruned.held().isEmpty()) {
      return pruned.stuckOn(
          "the standbys hold no common instant yet: fail over without --now, or promote them one"
              + " by one");
    }
    MirrorSource source = cachedSource(mirror);
    return decided(
        pruned,
        volumes,
        source,
        source.isDiscarded(pruned.held().get())
            ? "the source had discarded this data"
            : "the target was not searched for newer backups");
  }

  private MirrorRecord withNewestGroup(
      MirrorRecord stored, MirrorVolumes volumes, MirrorMemory memory) {
    MirrorRecord mirror = followed(stored, volumes, cachedSource(stored));
    MirrorSource source;
    String remark;
    try {
      memory.requireTarget();
      if (mirror.stuck()) {
        return offeringNow(mirror, mirror.message());
      }
      source = MirrorSource.of(mirror.spec(), catalog.backups.list(), histories);
      remark = admission.requireNewest(mirror, source);
    } catch (RefusedException refused) {
      return Movers.isTransient(refused)
          ? mirror.saying(refused.getMessage())
          : offeringNow(mirror, refused.getMessage());
    }
    return decided(mirror, volumes, source, remark);
  }

  private static MirrorRecord offeringNow(MirrorRecord mirror, String problem) {
    if (mirror.held().isEmpty() || mirror.spec().switchesOver()) {
      return mirror.stuckOn(problem);
    }
    return mirror.stuckOn(
        "%s. With --now, the failover takes the data of %s"
            .formatted(problem, mirror.held().get().at()));
  }

  private MirrorRecord decided(
      MirrorRecord mirror, MirrorVolumes volumes, MirrorSource source, String remark) {
    MirrorRecord decided = mirror.holding(mirror.held(), Optional.empty());
    try {
      admission.requireComplete(decided, volumes, source);
      failover.requireBindable(mirror.spec(), mirror.held().orElseThrow(), volumes);
    } catch (RefusedException | IllegalArgumentException refusal) {
      return MirrorTransitions.refused(mirror, refusal);
    }
    return decided.in(Phase.PROMOTING).saying(remark);
  }

  MirrorRecord promote(MirrorRecord mirror) {
    return failover.promote(mirror);
  }
}
