package io.ashlar.controller.protection.mirror;

import io.ashlar.backup.Lineage;
import io.ashlar.controller.protection.backup.BackupSnapshots;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.standby.Switchovers;
import io.ashlar.controller.protection.standby.follow.Standby;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.MirrorRecord;
import io.ashlar.controller.state.backup.MirrorRecord.Group;
import io.ashlar.controller.state.backup.MirrorRecord.Member;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * Advances a mirror's standbys from one group of backups to the next. A group is held once every
 * standby has a snapshot of it, and those snapshots stay until the next group is held. So the
 * standbys can return to a common instant at any time, also without the target.
 */
public record MirrorFollower(
    BackupRecords catalog,
    Switchovers switchovers,
    BackupSnapshots snapshots,
    MirrorClaims claims) {

  MirrorRecord follow(MirrorRecord stored, MirrorVolumes volumes, MirrorSource source) {
    MirrorRecord mirror = pruned(stored, volumes).saying("");
    try {
      Optional<Group> begun = mirror.next();
      boolean continues = begun.isPresent() && isStillPossible(begun.get(), volumes, source);
      SortedMap<String, BackupRecord> goal =
          continues ? source.group(begun.get().id()) : source.newest();
      Group group = groupFor(goal, volumes);
      boolean isHeld = mirror.held().equals(Optional.of(group));
      boolean isNext = begun.equals(Optional.of(group));
      if (isHeld || (isNext && hold(group, volumes))) {
        mirror = mirror.holding(Optional.of(group), Optional.empty());
      } else {
        mirror = mirror.holding(mirror.held(), Optional.of(group));
      }
      requireProgress(group, volumes);
      return mirror;
    } catch (RefusedException refused) {
      return MirrorTransitions.refused(mirror, refused);
    }
  }

  /** Without the excluded members, and without a group of which a standby has lost its part. */
  static MirrorRecord pruned(MirrorRecord mirror, MirrorVolumes volumes) {
    return mirror.holding(
        included(mirror.held(), mirror).filter(it -> hasAllSnapshots(it, volumes)),
        included(mirror.next(), mirror));
  }

  private static boolean hasAllSnapshots(Group group, MirrorVolumes volumes) {
    for (Member member : group.members()) {
      Optional<VolumeRecord> standby = volumes.find(member.volume());
      if (standby.isEmpty() || member.snapshotIn(standby.get()).isEmpty()) {
        return false;
      }
    }
    return true;
  }

  static Optional<Group> included(Optional<Group> group, MirrorRecord mirror) {
    return group.flatMap(it -> it.with(member -> !mirror.spec().exclude().contains(member.name())));
  }

  private static boolean isStillPossible(Group next, MirrorVolumes volumes, MirrorSource source) {
    for (Member member : next.members()) {
      Optional<VolumeRecord> standby = volumes.find(member.volume());
      if (standby.isEmpty() || isPast(member, standby.get())) {
        return false;
      }
    }
    return source.group(next.id()).keySet().containsAll(next.names());
  }

  /** Whether the standby has gone beyond the backup, and cannot return to it. */
  private static boolean isPast(Member member, VolumeRecord standby) {
    Optional<Restore> restore = RestoreChanges.unfinished(standby);
    if (restore.isEmpty() || member.snapshotIn(standby).isPresent()) {
      return false;
    }
    boolean sameSource = restore.get().source().volume().equals(member.source());
    int applied = restore.get().applied().map(Restore.Applied::snapshot).orElse(0);
    return sameSource && applied > member.backup().snapshot();
  }

  /** Creates the standbys that are missing. */
  private Group groupFor(SortedMap<String, BackupRecord> backups, MirrorVolumes volumes) {
    List<Member> members = new ArrayList<>();
    List<VolumeRecord> past = new ArrayList<>();
    backups.forEach((name, backup) -> {
      VolumeRecord standby =
          standbyFor(name, backup, volumes)
              .orElseGet(() -> claims.createStandby(volumes, name, backup));
      members.add(Member.of(name, standby, backup));
      if (isPast(members.getLast(), standby)) {
        past.add(standby);
      }
    });
    // The other members of the instant are demoted, and have not changed since their final backups.
    String id =
        Collections.max(backups.values(), Comparator.comparingLong(BackupRecord::createdMillis))
            .manifest()
            .group();
    long millis =
        backups.values().stream()
            .filter(it -> it.manifest().group().equals(id))
            .mapToLong(BackupRecord::createdMillis)
            .min()
            .orElseThrow();
    Group group = new Group(id, Instant.ofEpochMilli(millis).toString(), members);
    if (!past.isEmpty()) {
      throw aheadOf(group, past);
    }
    return group;
  }

  private RefusedException aheadOf(Group group, List<VolumeRecord> past) {
    boolean rewound =
        past.stream()
            .flatMap(it -> Standby.of(catalog, it).stream())
            .anyMatch(Standby::holdsDiscardedData);
    return new RefusedException(
        Kind.WRONG_STATE,
        "%s, and they wait for its next backups. If the source is lost, delete the volumes %s here,"
            + " and the mirror downloads the data of %s",
        rewound
            ? "the source has discarded the data that the standbys hold"
            : "the standbys have newer data than the source's newest complete group",
        past.stream().map(it -> it.spec().name()).collect(Collectors.joining(", ")),
        group.at());
  }

  /** Empty if the member needs a new one. An old one stays, since it may have the last copy. */
  private Optional<VolumeRecord> standbyFor(
      String member, BackupRecord backup, MirrorVolumes volumes) {
    Optional<Lineage> lineage = backup.manifest().lineage();
    Optional<VolumeRecord> found = Optional.empty();
    for (VolumeRecord volume : volumes.all()) {
      if (!volumes.memberOf(volume).equals(member) || RestoreChanges.unfinished(volume).isEmpty()) {
        continue;
      }
      Restore restore = RestoreChanges.of(volume);
      if (restore.demoted() && lineage.filter(it -> it.knows(volume.id().value())).isPresent()) {
        throw new RefusedException(
            Kind.IN_PROGRESS, "%s does not follow the other cluster yet", member);
      }
      if (restore.follows() && leadsTo(volume, backup)) {
        requireUsable(volume, volumes);
        // One that has the claim comes first, or the failover could not create it.
        if (found.isEmpty() || volume.spec().claim().isPresent()) {
          found = Optional.of(volume);
        }
      }
    }
    return found;
  }

  private static void requireUsable(VolumeRecord standby, MirrorVolumes volumes) {
    String target = RestoreChanges.of(standby).source().target();
    if (RestoreChanges.isStale(standby) || !target.equals(volumes.spec().target())) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "standby %s %s: delete it, and the mirror creates another",
          standby.spec().name(),
          RestoreChanges.isStale(standby)
              ? "has recovered metadata, so its content is unknown"
              : "follows target '%s'".formatted(target));
    }
  }

  private boolean leadsTo(VolumeRecord standby, BackupRecord backup) {
    Restore restore = switchovers.following(standby);
    String followed = Standby.of(catalog, standby, restore).followed();
    return List.of(followed, restore.source().volume()).contains(backup.volumeId())
        || restore.source().id().equals(backup.id())
        || catalog.ofVolume(followed).stream()
            .filter(BackupRecord::isFinal)
            .flatMap(it -> catalog.baselinesOf(it.id()).stream())
            .anyMatch(it -> it.volumeId().equals(backup.volumeId()));
  }

  /** Whether every standby has its snapshot. Takes those that can be taken. */
  private boolean hold(Group group, MirrorVolumes volumes) {
    boolean held = true;
    for (Member member : group.members()) {
      Optional<VolumeRecord> standby = volumes.find(member.volume());
      if (standby.isEmpty()) {
        held = false;
      } else if (member.snapshotIn(standby.get()).isEmpty()) {
        held = false;
        if (restsAt(member, standby.get())) {
          snapshots.take(member.snapshotName(), List.of(member.volume().value()));
        }
      }
    }
    return held;
  }

  /** It stays at this backup until the mirror's record names another. */
  private static boolean restsAt(Member member, VolumeRecord standby) {
    return member.isAppliedTo(standby)
        && !standby.membership().inUse()
        && RestoreChanges.unfinished(standby).isPresent();
  }

  private void requireProgress(Group group, MirrorVolumes volumes) {
    for (Member member : group.members()) {
      Optional<Standby> standby =
          volumes.find(member.volume()).flatMap(it -> Standby.of(catalog, it));
      // One that is ahead of the group, with discarded data, returns to the group at a failover.
      if (standby.isEmpty() || standby.get().holdsDiscardedData()) {
        continue;
      }
      Optional<String> obstacle = standby.get().obstacle();
      if (obstacle.isPresent()) {
        throw new RefusedException(
            Kind.WRONG_STATE,
            "the standby of %s cannot catch up: %s",
            member.name(),
            obstacle.get());
      }
    }
  }
}
