package io.ashlar.controller.protection.standby.follow;

import io.ashlar.controller.cluster.history.Branch;
import io.ashlar.controller.cluster.history.ClaimHistory;
import io.ashlar.controller.cluster.history.Histories;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.controller.state.backup.MirrorRecord;
import io.ashlar.controller.state.backup.MirrorRecord.Member;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What mirrors ask of their volumes: which backup a standby may apply, and which snapshots stay.
 * From the caches. An outdated cache only holds a standby back.
 */
public record MirrorHolds(BackupRecords catalog, Histories histories) {
  /** The other cluster may fail over to any of a primary's last few backups. */
  private static final int FORK_POINTS_KEPT = 4;

  /** The backup that a standby applies next. Those of a mirror advance one group at a time. */
  public Optional<BackupRecord> next(VolumeRecord volume) {
    Restore restore = RestoreChanges.of(volume);
    Standby standby = Standby.of(catalog, volume, restore);
    Optional<MirrorRecord> mirror =
        catalog.mirrors.cached().values().stream()
            .filter(it -> it.membersOn(volume.id()).findAny().isPresent())
            .findFirst();
    if (mirror.isEmpty() || restore.promoting()) {
      return standby.next();
    }
    return mirror.get().next().stream()
        .flatMap(it -> it.members().stream())
        .filter(it -> it.volume().equals(volume.id()) && !isReached(it, restore))
        .findFirst()
        .flatMap(it ->
            it.source().equals(restore.source().volume()) || it.source().equals(standby.followed())
                ? catalog
                    .newest(
                        it.source(),
                        restore.source().target(),
                        backup -> backup.id().equals(it.backup().backup()))
                    .filter(BackupRecord::good)
                : standby.next()); // towards the final backup before a switchover
  }

  /**
   * Schedules pause meanwhile: a demotion waits for pending backups, and frequent ones would starve
   * it.
   */
  public static boolean isBeingDemoted(BackupRecords catalog, VolumeRecord volume) {
    return !volume.membership().inUse()
        && catalog.mirrors.cached().all().stream()
            .filter(it -> it.value().phase() == MirrorRecord.Phase.DEMOTING && !it.value().stuck())
            .anyMatch(it -> it.value().spec().memberOf(it.key(), volume).isPresent());
  }

  private static boolean isReached(Member member, Restore restore) {
    return member.source().equals(restore.source().volume())
        && restore.applied().filter(it -> it.snapshot() >= member.backup().snapshot()).isPresent();
  }

  /**
   * @param ofBackups the volume's snapshots that were taken for backups, oldest first
   */
  public Stream<VolumeSnapshot> snapshots(VolumeRecord volume, List<VolumeSnapshot> ofBackups) {
    List<Versioned<MirrorRecord>> mirrors = catalog.mirrors.cached().all();
    boolean primary =
        RestoreChanges.unfinished(volume).map(Restore::demoted).orElse(true)
            && mirrors.stream()
                .anyMatch(it -> it.value().spec().memberOf(it.key(), volume).isPresent());
    return Stream.concat(
        mirrors.stream()
            .flatMap(it -> it.value().membersOn(volume.id()))
            .flatMap(it -> volume.snapshots().named(it.snapshotName(), false).stream()),
        primary ? forkPoints(volume, ofBackups) : Stream.empty());
  }

  /** After a failover, one of these lets the volume follow the other cluster without a download. */
  private Stream<VolumeSnapshot> forkPoints(VolumeRecord volume, List<VolumeSnapshot> ofBackups) {
    Optional<Branch> taker = takerOf(volume);
    if (taker.isEmpty()) {
      return ofBackups.reversed().stream().limit(FORK_POINTS_KEPT);
    }
    // Until its first backup names the point, new backups must not displace the candidates.
    return taker.get().hasData()
        ? ofBackups.stream().filter(it -> it.number() == taker.get().lineage().forkPoint())
        : ofBackups.stream().limit(FORK_POINTS_KEPT);
  }

  /** The volume in another cluster that was promoted from this one since it last became primary. */
  private Optional<Branch> takerOf(VolumeRecord volume) {
    String id = volume.id().value();
    ClaimHistory history = histories.around(volume);
    Branch own = history.branch(id).orElseThrow();
    return history.branches().reversed().stream()
        .filter(it -> !history.isOwn(it) && !own.covers(it))
        .filter(it -> it.lineage().promoted() && it.lineage().predecessor().equals(id))
        .filter(it -> !it.hasData() || it.lineage().sequence() > own.lineage().sequence())
        .findFirst();
  }
}
