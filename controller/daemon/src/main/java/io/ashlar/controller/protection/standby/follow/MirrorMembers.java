package io.ashlar.controller.protection.standby.follow;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.orchestrator.BackupEnvironment;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.VolumeHistory;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.MirrorRecord;
import io.ashlar.controller.state.backup.MirrorSpec;
import io.ashlar.model.VolumeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/** What a mirror adds to the backups of its primary. */
public final class MirrorMembers {
  private static final Predicate<VolumeRecord> REWOUND =
      it -> it.visible() && !VolumeHistory.of(it).reversions().isEmpty();

  private final Cluster cluster;
  private final BackupRecords catalog;
  private final BackupEnvironment environment;

  public MirrorMembers(Cluster cluster, BackupRecords catalog, BackupEnvironment environment) {
    this.cluster = cluster;
    this.catalog = catalog;
    this.environment = environment;
  }

  /** For {@link io.ashlar.backup.Manifest#members} of a group of these volumes. Blocks. */
  public List<String> declaredFor(List<VolumeRecord> group, String target) {
    SortedSet<String> members = new TreeSet<>();
    for (Versioned<MirrorRecord> mirror : primariesIn(target)) {
      if (group.stream().anyMatch(it -> isMember(mirror, it))) {
        members.addAll(membersOf(mirror));
      }
    }
    return List.copyOf(members);
  }

  private List<Versioned<MirrorRecord>> primariesIn(String target) {
    if (!catalog.isLoaded()) {
      return List.of();
    }
    return catalog.mirrors.cached().all().stream()
        .filter(it -> it.value().spec().target().equals(target) && !it.value().hasStandbys())
        .toList();
  }

  private static boolean isMember(Versioned<MirrorRecord> mirror, VolumeRecord volume) {
    return mirror.value().spec().memberOf(mirror.key(), volume).isPresent();
  }

  private List<String> membersOf(Versioned<MirrorRecord> mirror) {
    MirrorSpec spec = mirror.value().spec();
    List<VolumeId> bound =
        spec.selectsClaims() ? environment.claimedVolumes(spec.namespace(), "") : List.of();
    List<String> members = new ArrayList<>();
    for (VolumeRecord volume : cluster.volumes().cached().values()) {
      Optional<String> member = spec.memberOf(mirror.key(), volume);
      boolean holdsOwnData =
          volume.visible()
              && !RestoreChanges.isScratch(volume)
              && RestoreChanges.unfinished(volume).filter(Restore::follows).isEmpty();
      boolean lostItsClaim = spec.selectsClaims() && !bound.contains(volume.id());
      if (member.isPresent() && holdsOwnData && !lostItsClaim) {
        members.add(spec.declaredName(member.get()));
      }
    }
    return members;
  }

  /**
   * The members that were rewound after their last backup, which a failover would therefore refuse.
   * From the caches.
   */
  public List<VolumeRecord> rewoundSinceBackup(String target) {
    List<Versioned<MirrorRecord>> mirrors = primariesIn(target);
    if (mirrors.isEmpty()) {
      return List.of();
    }
    return cluster.volumes().cached().where(REWOUND).stream()
        .map(Versioned::value)
        .filter(volume -> mirrors.stream().anyMatch(it -> isMember(it, volume)))
        .filter(it -> RestoreChanges.unfinished(it).isEmpty() && lacksBackupSinceRewind(it, target))
        .toList();
  }

  private boolean lacksBackupSinceRewind(VolumeRecord volume, String target) {
    int discardedUpTo = VolumeHistory.of(volume).reversions().getLast().lastSnapshot();
    return catalog
        .ofVolume(volume.id().value(), target)
        .noneMatch(it -> it.unfinished() || it.snapshot() > discardedUpTo);
  }
}
