package io.ashlar.controller.protection.mirror;

import io.ashlar.controller.protection.standby.Promotions;
import io.ashlar.controller.protection.standby.Switchovers;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.MirrorRecord;
import io.ashlar.controller.state.backup.MirrorRecord.Phase;
import io.ashlar.controller.state.backup.MirrorSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The steps of a mirror whose volumes hold this cluster's data. Each returns the next record. */
public record MirrorPrimarySteps(
    MirrorAdmission admission,
    MirrorCoverage coverage,
    Switchovers switchovers,
    Promotions promotions,
    MirrorResync resync) {

  MirrorRecord admit(MirrorRecord mirror, MirrorVolumes volumes, MirrorMemory memory) {
    if (!volumes.demoted().isEmpty()) {
      return mirror.in(Phase.DEMOTING);
    }
    if (!volumes.standbys().isEmpty() && volumes.writable().isEmpty()) {
      return mirror.in(Phase.STANDBY);
    }
    return onceAdmitted(
        mirror,
        volumes,
        memory,
        () -> {
          admission.requireVolumeForEachMember(volumes);
          return mirror.in(Phase.PRIMARY);
        });
  }

  private MirrorRecord onceAdmitted(
      MirrorRecord mirror,
      MirrorVolumes volumes,
      MirrorMemory memory,
      Supplier<MirrorRecord> transition) {
    if (mirror.spec().promotesNow()) {
      return transition.get();
    }
    return memory.afterListing(
        mirror,
        () -> {
          admission.requireOwnDataIsNewest(volumes);
          return transition.get();
        });
  }

  /** Never promotes: a restored metadata store may have brought the role back. */
  MirrorRecord serve(MirrorRecord mirror, MirrorVolumes volumes, MirrorMemory memory) {
    resync.supersedeFollowers(volumes);
    admission.requireNoKnownRival(volumes);
    List<VolumeRecord> unusable = volumes.in(it -> it.follows() || it.demoted());
    if (!unusable.isEmpty()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "the mirror is primary, but volume %s of %s is a standby or demoted: delete or promote"
              + " it, or make the mirror a standby",
          unusable.getFirst().spec().name(),
          volumes.memberOf(unusable.getFirst()));
    }
    memory.checkLately(volumes, () -> coverage.require(volumes, memory));
    return mirror.stuck() ? mirror.saying("") : mirror;
  }

  MirrorRecord demote(MirrorRecord mirror, MirrorVolumes volumes) {
    MirrorSpec spec = mirror.spec();
    // A repeated demotion joins the first, or begins again if that was interrupted or has failed.
    List<VolumeRecord> pending = new ArrayList<>(volumes.writable());
    pending.addAll(volumes.in(it -> it.demoted() && it.phase() != Restore.Phase.DEMOTED));
    List<VolumeRecord> used = pending.stream().filter(it -> it.membership().inUse()).toList();
    if (!used.isEmpty()) {
      return mirror
          .in(Phase.DEMOTING)
          .stuckOn(
              "the demotion waits for %s to be detached: stop the application"
                  .formatted(volumes.describe(used)));
    }
    if (!pending.isEmpty()) {
      var _ = switchovers.demote(pending, spec.target(), spec.keySecret());
      return awaitingFinalBackups(mirror.in(Phase.DEMOTING), pending);
    }
    resync.followRivals(volumes);
    if (volumes.demoted().isEmpty() || isTakenOver(volumes)) {
      return mirror.in(Phase.STANDBY);
    }
    return mirror
        .in(Phase.DEMOTED)
        .saying("the volumes wait for the first backups of the cluster that takes over");
  }

  private static MirrorRecord awaitingFinalBackups(
      MirrorRecord mirror, List<VolumeRecord> pending) {
    for (VolumeRecord volume : pending) {
      Optional<Restore> demotion = RestoreChanges.active(volume);
      if (demotion.isPresent() && demotion.get().attempt().keepsFailing()) {
        return mirror.stuckOn("a final backup fails: " + demotion.get().attempt().message());
      }
    }
    return mirror.saying("the final backups are being made");
  }

  private static boolean isTakenOver(MirrorVolumes volumes) {
    return !volumes.in(it -> it.follows() && it.wasPrimary()).isEmpty();
  }

  MirrorRecord cancel(MirrorRecord mirror, MirrorVolumes volumes, MirrorMemory memory) {
    List<VolumeRecord> demoted =
        volumes.in(it -> it.demoted() && it.phase() != Restore.Phase.RESUMING);
    if (mirror.spec().switchesOver() && (!demoted.isEmpty() || isTakenOver(volumes))) {
      return awaitingFailback(demote(mirror, volumes), volumes);
    }
    if (isTakenOver(volumes)) {
      return mirror.stuckOn(
          "another cluster has taken over: demote the mirror there, and fail back with"
              + " --switchover. If that cluster is lost, make the mirror a standby again first");
    }
    if (demoted.isEmpty() && !volumes.demoted().isEmpty()) {
      memory.forgetListing();
      return mirror.saying("the demotion is being cancelled");
    }
    return onceAdmitted(mirror, volumes, memory, () -> resumed(mirror, demoted));
  }

  private static MirrorRecord awaitingFailback(MirrorRecord mirror, MirrorVolumes volumes) {
    if (mirror.phase() != Phase.DEMOTED || mirror.stuck()) {
      return mirror;
    }
    return mirror.stuckOn(
        ("the target has no backup yet of a cluster that has taken over, and a switchover waits for"
                + " its final ones. If none has, 'ashlar mirror promote %s' cancels the demotion")
            .formatted(volumes.mirror()));
  }

  private MirrorRecord resumed(MirrorRecord mirror, List<VolumeRecord> demoted) {
    for (VolumeRecord volume : demoted) {
      var _ = mirror.spec().promotesNow() ? promotions.now(volume) : switchovers.cancel(volume);
    }
    return demoted.isEmpty()
        ? mirror.in(Phase.PRIMARY)
        : mirror.saying("the demotion is being cancelled");
  }
}
