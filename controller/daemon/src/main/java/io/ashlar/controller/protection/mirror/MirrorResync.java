package io.ashlar.controller.protection.mirror;

import io.ashlar.backup.Lineage;
import io.ashlar.backup.Manifest;
import io.ashlar.backup.history.Reversion;
import io.ashlar.backup.history.VolumeLine;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.history.Branch;
import io.ashlar.controller.cluster.history.Forks;
import io.ashlar.controller.cluster.history.Histories;
import io.ashlar.controller.cluster.history.Rival;
import io.ashlar.controller.cluster.request.Deadline;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.repository.Targets;
import io.ashlar.controller.protection.restore.volume.RestoreVolumes;
import io.ashlar.controller.protection.standby.Succession;
import io.ashlar.controller.protection.standby.Switchovers;
import io.ashlar.controller.protection.standby.follow.Successor;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.VolumeHistory;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Ends a fork between two clusters: the demoted volumes of one discard their writes since the fork,
 * and follow the other's. The target notes that as a rewind, by which the other cluster learns of
 * it.
 */
public record MirrorResync(
    Cluster cluster,
    BackupRecords catalog,
    Histories histories,
    RestoreVolumes restores,
    Switchovers switchovers,
    Succession succession,
    Targets targets,
    Supplier<Deadline> deadlines,
    Events events) {

  private record Fork(VolumeRecord volume, Branch rival) {}

  /** A snapshot of the demoted volume, and a backup of its rival with the same content. */
  private record CommonPoint(VolumeSnapshot snapshot, BackupRecord backup) {}

  private List<Rival> rivalsOf(VolumeRecord volume, MirrorVolumes volumes) {
    return new Forks(histories).rivalsOfMember(volume, volumes.spec().target());
  }

  boolean hasRival(MirrorVolumes volumes) {
    return volumes.writable().stream().anyMatch(it -> !rivalsOf(it, volumes).isEmpty());
  }

  /** Whether a volume that takes writes here was a standby, or has one that was promoted. */
  boolean hasExchangedRoles(MirrorVolumes volumes) {
    Forks forks = new Forks(histories);
    return volumes.writable().stream()
        .anyMatch(it -> histories.lineageOf(it).promoted() || !forks.rivalsOf(it).isEmpty());
  }

  /** Whether another cluster has continued from a volume that takes writes here. */
  boolean hasSuccessor(MirrorVolumes volumes) {
    for (VolumeRecord volume : volumes.writable()) {
      for (Rival rival : rivalsOf(volume, volumes)) {
        Lineage other = rival.branch().lineage();
        boolean isLater =
            rival.newest().isEmpty() || other.sequence() > histories.lineageOf(volume).sequence();
        if (isLater && other.predecessor().equals(volume.id().value())) {
          return true;
        }
      }
    }
    return false;
  }

  /** Has each demoted volume follow its rival, or refuses without the operator's consent. */
  void followRivals(MirrorVolumes volumes) {
    List<Fork> forks = forks(volumes);
    if (forks.stream().anyMatch(it -> commonPoint(it).isEmpty()) && volumes.spec().resync()) {
      // A listing under way may have shown a later backup before the baseline.
      var _ =
          targets.awaitListing(
              volumes.spec().target(), "resync/" + volumes.mirror(), deadlines.get());
      forks = forks(volumes);
    }
    // All are decided before the first changes, so that two clusters do not divide the members.
    for (Fork fork : forks) {
      requireResync(fork, volumes);
    }
    forks.forEach(this::follow);
  }

  /** In the order of the members, which is the same in both clusters. */
  private List<Fork> forks(MirrorVolumes volumes) {
    List<Fork> forks = new ArrayList<>();
    for (VolumeRecord volume : volumes.demoted()) {
      boolean followsSwitchover = !switchovers.following(volume).demoted();
      if (isDemoted(volume) && !followsSwitchover) {
        rivalToFollow(volume, volumes).ifPresent(it -> forks.add(new Fork(volume, it)));
      }
    }
    forks.sort(Comparator.comparing(it -> volumes.memberOf(it.volume)));
    return forks;
  }

  private static boolean isDemoted(VolumeRecord volume) {
    return RestoreChanges.active(volume).isPresent()
        && RestoreChanges.of(volume).phase() == Restore.Phase.DEMOTED;
  }

  /** Empty while none has a backup. */
  private Optional<Branch> rivalToFollow(VolumeRecord volume, MirrorVolumes volumes) {
    String chosen = volumes.spec().cluster();
    List<Branch> rivals =
        rivalsOf(volume, volumes).stream()
            .filter(it -> it.newest().isPresent())
            .filter(it -> chosen.isEmpty() || it.cluster().equals(chosen))
            .map(Rival::branch)
            .toList();
    if (rivals.isEmpty() && volumes.spec().resync()) {
      return new Forks(histories)
          .skippedBy(volume)
          .filter(it -> chosen.isEmpty() || it.lineage().cluster().equals(chosen));
    }
    List<Branch> heads = VolumeLine.heads(rivals, _ -> true);
    if (heads.stream().map(it -> it.lineage().cluster()).distinct().count() > 1) {
      throw MirrorSource.forked(volumes.memberOf(volume), heads);
    }
    return heads.isEmpty() ? Optional.empty() : Optional.of(heads.getLast());
  }

  private void requireResync(Fork fork, MirrorVolumes volumes) {
    VolumeRecord volume = fork.volume;
    BackupRecord newest = fork.rival.keptBackups().getLast();
    if (!volumes.spec().resync()) {
      throw MirrorAdmission.diverged(volumes, volume, new Rival(fork.rival, Optional.of(newest)));
    }
    if (commonPoint(fork).isEmpty()) {
      Optional<String> mismatch =
          Successor.incompatibility(newest.manifest(), Optional.empty(), volume);
      if (mismatch.isPresent()) {
        throw new RefusedException(
            Kind.WRONG_STATE,
            "%s cannot follow the other cluster's volume, since %s: change it there, or delete it"
                + " here",
            volumes.memberOf(volume),
            mismatch.get());
      }
    }
    String target = volumes.spec().target();
    String finalBackup = RestoreChanges.of(volume).applied().orElseThrow().backup();
    if (!succession.mayResync(target, nameOf(fork), finalBackup, it -> isWithdrawn(it, target))) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "cluster %s was told to resync first, and gives up its writes to %s. Once it follows this"
              + " cluster, promote either mirror",
          fork.rival.lineage().cluster(),
          volumes.memberOf(volume));
    }
  }

  private String nameOf(Fork fork) {
    String own = fork.volume.id().value() + "@" + histories.lineageOf(fork.volume).forkPoint();
    String other = fork.rival.volume() + "@" + fork.rival.lineage().forkPoint();
    return Stream.of(own, other).sorted().collect(Collectors.joining("/"));
  }

  private boolean isWithdrawn(String finalBackup, String target) {
    if (catalog.byId(finalBackup).isEmpty()) {
      var _ = targets.awaitListing(target, finalBackup, deadlines.get());
      targets.requireAvailable(target);
    }
    Optional<BackupRecord> last = catalog.byId(finalBackup).map(Versioned::value);
    return last.isEmpty()
        || catalog
            .ofVolume(last.get().volumeId(), target)
            .anyMatch(it -> it.snapshot() > last.get().snapshot());
  }

  /** The last snapshot of the volume from which its rival descends; 0 if there is none. */
  private static int sharedUpTo(Fork fork) {
    Lineage rival = fork.rival.lineage();
    return rival.predecessor().equals(fork.volume.id().value()) ? rival.forkPoint() : 0;
  }

  private Optional<CommonPoint> commonPoint(Fork fork) {
    Lineage own = histories.lineageOf(fork.volume);
    List<BackupRecord> theirs = fork.rival.keptBackups();
    Optional<BackupRecord> theirBaseline =
        baseline(theirs, fork.volume.id().value(), sharedUpTo(fork));
    boolean rivalIsLater = fork.rival.lineage().sequence() > own.sequence();
    if (rivalIsLater && theirBaseline.isPresent()) {
      return commonPoint(fork.volume, sharedUpTo(fork), theirBaseline.get());
    }
    Optional<BackupRecord> ownBaseline =
        baseline(catalog.ofVolume(fork.volume.id().value()), fork.rival.volume(), own.forkPoint());
    Optional<BackupRecord> origin =
        theirs.stream().filter(it -> it.snapshot() == own.forkPoint()).findFirst();
    if (!rivalIsLater && ownBaseline.isPresent() && origin.isPresent()) {
      return commonPoint(fork.volume, ownBaseline.get().snapshot(), origin.get());
    }
    return Optional.empty();
  }

  private static Optional<CommonPoint> commonPoint(
      VolumeRecord volume, int snapshot, BackupRecord backup) {
    return volume
        .snapshots()
        .numbered(snapshot)
        .filter(it -> !it.hidden() && SnapshotChanges.isTaken(volume, it))
        .map(it -> new CommonPoint(it, backup));
  }

  /** The backup with which a volume began when it failed over from that snapshot of its source. */
  private static Optional<BackupRecord> baseline(
      List<BackupRecord> backups, String source, int forkPoint) {
    for (BackupRecord backup : backups.reversed()) {
      Optional<Lineage> lineage = backup.manifest().lineage();
      if (backup.manifest().role().equals(Manifest.FORKED)
          && lineage.isPresent()
          && lineage.get().predecessor().equals(source)
          && lineage.get().forkPoint() == forkPoint) {
        return Optional.of(backup);
      }
    }
    return Optional.empty();
  }

  private void follow(Fork fork) {
    Optional<CommonPoint> common = commonPoint(fork);
    var _ =
        restores.update(
            fork.volume, stored -> isDemoted(stored) ? following(stored, fork, common) : stored);
    events.volume(
        fork.volume.id(),
        Events.warning(
            "MirrorResync",
            "Follows cluster %s from now on, and downloads %s. Backup %s keeps the writes that that"
                + " cluster lacks",
            fork.rival.lineage().cluster(),
            common.isPresent()
                ? "only the changes"
                : "everything, because it has no snapshot of the failover's instant",
            RestoreChanges.of(fork.volume).applied().orElseThrow().backup()));
  }

  private VolumeRecord following(VolumeRecord volume, Fork fork, Optional<CommonPoint> common) {
    Reversion discard =
        new Reversion(
            cluster.platform().epochMillis(), sharedUpTo(fork), volume.snapshots().lastNumber());
    VolumeRecord standby =
        common.isPresent()
            ? RestoreChanges.resynced(volume, common.get().snapshot, common.get().backup)
            : RestoreChanges.emptied(volume, fork.rival.volume());
    return standby.withHistory(VolumeHistory.of(standby).with(discard));
  }

  /**
   * Records that a primary replaces all that a resynced volume wrote up to its demotion. Otherwise
   * the claim's history would stay forked.
   */
  void supersedeFollowers(MirrorVolumes volumes) {
    for (VolumeRecord volume : volumes.all()) {
      if (RestoreChanges.unfinished(volume).isPresent()) {
        continue;
      }
      for (Branch follower : new Forks(histories).followersOf(volume)) {
        var _ = restores.update(volume, stored -> superseding(stored, follower));
      }
    }
  }

  private VolumeRecord superseding(VolumeRecord volume, Branch follower) {
    return VolumeHistory.withLineage(
        volume,
        histories
            .lineageOf(volume)
            .superseding(follower.volume(), follower.lineage().sequence(), follower.tip()));
  }
}
