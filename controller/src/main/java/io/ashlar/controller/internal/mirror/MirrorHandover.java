package io.ashlar.controller.internal.mirror;

import io.ashlar.backup.Manifest;
import io.ashlar.backup.internal.Lineage;
import io.ashlar.controller.backup.Restores;
import io.ashlar.controller.backup.Targets;
import io.ashlar.controller.internal.history.Branch;
import io.ashlar.controller.internal.history.Histories;
import io.ashlar.controller.internal.request.Deadline;
import io.ashlar.controller.internal.standby.MirrorHolds;
import io.ashlar.controller.internal.standby.Switchovers;
import io.ashlar.controller.orchestrator.Events;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.controller.state.backup.BackupRecord;
import io.ashlar.controller.state.backup.Restore;
import io.ashlar.controller.state.backup.RestoreChanges;
import io.ashlar.controller.state.backup.internal.MirrorRecord;
import io.ashlar.controller.state.backup.internal.MirrorRecord.Phase;
import io.ashlar.controller.state.backup.internal.MirrorSpec;
import io.ashlar.controller.state.internal.VolumeHistory;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Turns a mirror's volumes into standbys of another cluster's, or takes their demotion back. */
public record MirrorHandover(
    Restores restores,
    Switchovers switchovers,
    Targets targets,
    Histories histories,
    MirrorHolds holds,
    Supplier<Deadline> deadlines,
    Events events) {

  MirrorRecord demote(MirrorRecord mirror, MirrorVolumes volumes) {
    MirrorSpec spec = mirror.spec();
    // A repeated demotion joins the first, or begins again if that was interrupted or has failed.
    List<VolumeRecord> pending =
        Stream.concat(
                volumes.writable().stream(),
                volumes.in(it -> it.demoted() && it.phase() != Restore.Phase.DEMOTED).stream())
            .toList();
    List<VolumeRecord> used = pending.stream().filter(it -> it.membership().inUse()).toList();
    if (!used.isEmpty()) {
      return mirror.stuckOn(
          "the demotion waits for %s to be detached: stop the application"
              .formatted(volumes.describe(used)));
    }
    if (!pending.isEmpty()) {
      var _ = switchovers.demote(pending, spec.target(), spec.keySecret());
      return pending.stream()
          .flatMap(it -> RestoreChanges.active(it).stream())
          .filter(it -> it.attempt().keepsFailing())
          .map(it -> mirror.stuckOn("a final backup fails: " + it.attempt().message()))
          .findFirst()
          .orElse(mirror.saying("the final backups are being made"));
    }
    resync(volumes);
    return volumes.demoted().isEmpty() || isTakenOver(volumes)
        ? mirror.in(Phase.STANDBY)
        : mirror
            .in(Phase.DEMOTED)
            .saying("the volumes wait for the first backups of the cluster that takes over");
  }

  private static boolean isTakenOver(MirrorVolumes volumes) {
    return !volumes.in(it -> it.follows() && it.wasPrimary()).isEmpty();
  }

  MirrorRecord cancel(MirrorRecord mirror, MirrorVolumes volumes) {
    if (isTakenOver(volumes)) {
      return mirror.stuckOn(
          "another cluster has taken over: make the mirror a standby again, and then fail back");
    }
    for (VolumeRecord volume :
        volumes.in(it -> it.demoted() && it.phase() != Restore.Phase.RESUMING)) {
      var _ =
          mirror.spec().promotion().equals(MirrorSpec.NOW)
              ? restores.promote(volume, Restores.Promotion.NOW)
              : switchovers.cancel(volume);
    }
    return volumes.demoted().isEmpty()
        ? mirror.in(Phase.PRIMARY)
        : mirror.saying("the demotion is being cancelled");
  }

  /** Whether another cluster has failed over from one of these volumes. */
  boolean hasDiverged(List<VolumeRecord> volumes) {
    return volumes.stream().anyMatch(it -> holds.takerOf(it).isPresent());
  }

  /** Has each demoted volume follow the one that failed over from it. */
  void resync(MirrorVolumes volumes) {
    for (VolumeRecord volume : volumes.in(it -> it.phase() == Restore.Phase.DEMOTED)) {
      if (divergedFrom(volume).isEmpty()) {
        continue;
      }
      if (divergedFrom(volume).flatMap(MirrorHandover::baselineOf).isEmpty()) {
        // A listing under way may have shown a later backup first.
        var _ = targets.awaitListing(volumes.spec().target(), volume.id().value(), deadlines.get());
      }
      divergedFrom(volume).ifPresent(it -> resync(volume, it, volumes));
    }
  }

  /** Empty after a switchover, which the volume follows by itself. */
  private Optional<Branch> divergedFrom(VolumeRecord volume) {
    return holds
        .takerOf(volume)
        .filter(it -> it.hasData() && isDemoted(volume) && switchovers.following(volume).demoted());
  }

  private static boolean isDemoted(VolumeRecord volume) {
    return RestoreChanges.active(volume)
        .filter(it -> it.phase() == Restore.Phase.DEMOTED)
        .isPresent();
  }

  /** The backup that has exactly the content at the fork. */
  private static Optional<BackupRecord> baselineOf(Branch taker) {
    return taker
        .backups()
        .filter(it -> it.manifest().role().equals(Manifest.FORKED))
        .filter(
            it ->
                it.manifest().lineage().map(Lineage::forkPoint).orElse(0)
                    == taker.lineage().forkPoint())
        .reduce((_, later) -> later);
  }

  private void resync(VolumeRecord volume, Branch taker, MirrorVolumes volumes) {
    if (!volumes.spec().resync()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "cluster %s has failed over without the last writes to %s. 'ashlar mirror demote %s"
              + " --resync' follows that cluster, and leaves those writes in the final backups",
          taker.lineage().cluster(),
          volumes.memberOf(volume),
          volumes.mirror());
    }
    Optional<BackupRecord> baseline = baselineOf(taker);
    Optional<VolumeSnapshot> fork =
        baseline
            .flatMap(_ -> volume.snapshots().numbered(taker.lineage().forkPoint()))
            .filter(it -> !it.hidden() && SnapshotChanges.isTaken(volume, it));
    // A download clears nothing beyond the size of its backup.
    if (fork.isEmpty()
        && taker
            .backups()
            .allMatch(it -> it.manifest().snapshot().sizeBytes() < volume.spec().sizeBytes())) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "%s is larger here than in the other cluster: expand it there, or delete it here",
          volumes.memberOf(volume));
    }
    var _ =
        restores.update(
            volume,
            now ->
                !isDemoted(now)
                    ? now
                    : fork.map(it -> RestoreChanges.resynced(now, it, baseline.orElseThrow()))
                        .orElseGet(() -> RestoreChanges.emptied(now, taker.volume())));
    events.volume(
        volume.id(),
        Events.warning(
            "MirrorResync",
            "Follows cluster %s from now on, and downloads %s. Backup %s keeps the writes that that"
                + " cluster lacks",
            taker.lineage().cluster(),
            fork.isPresent()
                ? "only the changes"
                : "everything, because it has no snapshot of the failover's instant",
            RestoreChanges.of(volume).applied().orElseThrow().backup()));
  }

  /**
   * Records that a promoted volume replaces all that its source wrote up to its demotion. Otherwise
   * the claim's history would stay forked.
   */
  void supersedeSources(MirrorVolumes volumes) {
    for (VolumeRecord volume : volumes.all()) {
      Lineage own = histories.lineageOf(volume);
      if (own.promoted() && RestoreChanges.unfinished(volume).isEmpty()) {
        histories
            .around(volume)
            .branch(own.predecessor())
            .filter(it -> it.isHandedOver() && it.lineage().sequence() < own.sequence())
            .filter(it -> own.supersededUpTo(it.volume()) < it.tip())
            .ifPresent(it -> supersede(volume, it));
      }
    }
  }

  private void supersede(VolumeRecord volume, Branch source) {
    var _ =
        restores.update(
            volume,
            now ->
                VolumeHistory.withLineage(
                    now,
                    histories
                        .lineageOf(now)
                        .superseding(source.volume(), source.lineage().sequence(), source.tip())));
  }
}
