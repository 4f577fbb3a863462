package io.ashlar.controller.internal.mirror;

import io.ashlar.backup.internal.Lineage;
import io.ashlar.controller.backup.Catalog;
import io.ashlar.controller.backup.internal.BackupSnapshots;
import io.ashlar.controller.backup.internal.Movers;
import io.ashlar.controller.internal.standby.Standby;
import io.ashlar.controller.internal.standby.Switchovers;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.BackupRecord;
import io.ashlar.controller.state.backup.Restore;
import io.ashlar.controller.state.backup.RestoreChanges;
import io.ashlar.controller.state.backup.internal.MirrorRecord;
import io.ashlar.controller.state.backup.internal.MirrorRecord.Group;
import io.ashlar.controller.state.backup.internal.MirrorRecord.Member;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Advances a mirror's standbys from one group of backups to the next. A group is held once every
 * standby has a snapshot of it, and those snapshots stay until the next group is held. So the
 * standbys can return to a common instant at any time, also without the target.
 */
public record MirrorFollower(
    Catalog catalog, Switchovers switchovers, BackupSnapshots snapshots, MirrorClaims claims) {

  MirrorRecord follow(MirrorRecord stored, MirrorVolumes volumes, MirrorSource source) {
    MirrorRecord mirror = pruned(stored, volumes).saying("");
    try {
      SortedMap<String, BackupRecord> goal =
          mirror
              .next()
              .filter(it -> isStillPossible(it, volumes, source))
              .map(it -> source.group(it.id()))
              .orElseGet(source::newest);
      Group group = groupFor(goal, volumes);
      if (mirror.held().filter(group::equals).isPresent()) {
        mirror = mirror.holding(mirror.held(), Optional.empty());
      } else if (mirror.next().filter(group::equals).isPresent() && hold(group, volumes)) {
        mirror = mirror.holding(Optional.of(group), Optional.empty());
      } else {
        mirror = mirror.holding(mirror.held(), Optional.of(group));
      }
      return obstacle(group, volumes).map(mirror::stuckOn).orElse(mirror);
    } catch (RefusedException refused) {
      return Movers.isTransient(refused)
          ? mirror.saying(refused.getMessage())
          : mirror.stuckOn(refused.getMessage());
    }
  }

  /** Without the excluded members, and without a group of which a standby has lost its part. */
  static MirrorRecord pruned(MirrorRecord mirror, MirrorVolumes volumes) {
    return mirror.holding(
        included(mirror.held(), mirror)
            .filter(
                group ->
                    group.members().stream()
                        .allMatch(
                            it -> volumes.find(it.volume()).flatMap(it::snapshotIn).isPresent())),
        included(mirror.next(), mirror));
  }

  static Optional<Group> included(Optional<Group> group, MirrorRecord mirror) {
    return group.flatMap(it -> it.with(member -> !mirror.spec().exclude().contains(member.name())));
  }

  private static boolean isStillPossible(Group next, MirrorVolumes volumes, MirrorSource source) {
    return source.group(next.id()).keySet().containsAll(next.names())
        && next.members().stream()
            .allMatch(
                it ->
                    volumes.find(it.volume()).filter(standby -> !isPast(it, standby)).isPresent());
  }

  /** Whether the standby has gone beyond the backup, and cannot return to it. */
  private static boolean isPast(Member member, VolumeRecord standby) {
    return member.snapshotIn(standby).isEmpty()
        && RestoreChanges.unfinished(standby)
            .filter(it -> it.source().volume().equals(member.source()))
            .flatMap(Restore::applied)
            .filter(it -> it.snapshot() > member.backup().snapshot())
            .isPresent();
  }

  /** Creates the standbys that are missing. */
  private Group groupFor(SortedMap<String, BackupRecord> backups, MirrorVolumes volumes) {
    List<Member> members = new ArrayList<>();
    backups.forEach(
        (name, backup) -> {
          VolumeRecord standby =
              standbyFor(name, backup, volumes)
                  .orElseGet(() -> claims.createStandby(volumes, name, backup));
          Member member = Member.of(name, standby, backup);
          if (isPast(member, standby)) {
            throw new RefusedException(
                Kind.WRONG_STATE,
                "the standby of %s has newer data than the newest complete group, and waits for the"
                    + " next",
                name);
          }
          members.add(member);
        });
    long millis =
        backups.values().stream().mapToLong(BackupRecord::createdMillis).min().orElseThrow();
    return new Group(
        backups.firstEntry().getValue().manifest().group(),
        Instant.ofEpochMilli(millis).toString(),
        members);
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
        found = found.filter(_ -> volume.spec().claim().isEmpty()).or(() -> Optional.of(volume));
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
    String followed = catalog.following(standby, restore).followed();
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
      if (standby.flatMap(member::snapshotIn).isEmpty()) {
        held = false;
        // It stays at this backup until the mirror's record names another.
        standby
            .filter(it -> member.isAppliedTo(it) && !it.membership().inUse())
            .filter(it -> RestoreChanges.unfinished(it).isPresent())
            .ifPresent(it -> snapshots.take(member.snapshotName(), List.of(it.id().value())));
      }
    }
    return held;
  }

  private Optional<String> obstacle(Group group, MirrorVolumes volumes) {
    return group.members().stream()
        .flatMap(
            member ->
                volumes
                    .find(member.volume())
                    .flatMap(catalog::standby)
                    .flatMap(Standby::obstacle)
                    .stream()
                    .map(
                        why ->
                            "the standby of %s cannot catch up: %s".formatted(member.name(), why)))
        .findFirst();
  }
}
