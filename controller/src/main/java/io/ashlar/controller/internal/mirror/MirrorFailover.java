package io.ashlar.controller.internal.mirror;

import io.ashlar.controller.backup.Backups;
import io.ashlar.controller.backup.Catalog;
import io.ashlar.controller.backup.Restores;
import io.ashlar.controller.internal.request.VolumeRecords;
import io.ashlar.controller.internal.standby.Succession;
import io.ashlar.controller.orchestrator.Events;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.controller.state.backup.BackupRecord;
import io.ashlar.controller.state.backup.Restore;
import io.ashlar.controller.state.backup.RestoreChanges;
import io.ashlar.controller.state.backup.internal.MirrorRecord;
import io.ashlar.controller.state.backup.internal.MirrorRecord.Group;
import io.ashlar.controller.state.backup.internal.MirrorRecord.Member;
import io.ashlar.controller.state.backup.internal.MirrorRecord.Phase;
import io.ashlar.controller.state.backup.internal.MirrorSpec;
import io.ashlar.controller.store.Records.Versioned;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Promotes a mirror's standbys at the held instant. The decision is one change of the mirror's
 * record, and every step after it is idempotent.
 */
public record MirrorFailover(
    Catalog catalog,
    VolumeRecords records,
    Restores restores,
    Backups backups,
    Succession succession,
    MirrorClaims claims,
    Events events) {

  private static RefusedException refusal(String format, Object... arguments) {
    return new RefusedException(Kind.WRONG_STATE, format, arguments);
  }

  /** Refuses if the held instant would be mixed with other data, or lacks a member. */
  void requireComplete(MirrorRecord mirror, MirrorVolumes volumes, List<String> joining) {
    List<VolumeRecord> writable = volumes.writable();
    if (!writable.isEmpty()) {
      throw refusal(
          "%s can be written in this cluster: delete or exclude that. To demote it, first make the"
              + " mirror primary",
          volumes.describe(writable));
    }
    List<VolumeRecord> lacking =
        volumes.all().stream()
            .filter(
                it ->
                    RestoreChanges.unfinished(it).isPresent()
                        && !joining.contains(volumes.memberOf(it)))
            .filter(
                it ->
                    mirror
                        .held()
                        .filter(held -> !held.names().contains(volumes.memberOf(it)))
                        .isPresent())
            .toList();
    if (!lacking.isEmpty() && !mirror.spec().partial()) {
      throw refusal(
          "the backups of %s lack %s. If that was deleted on purpose, delete volume %s here."
              + " 'ashlar mirror promote %s --partial' fails over without it",
          mirror.held().orElseThrow().at(),
          volumes.describe(lacking),
          lacking.getFirst().spec().name(),
          volumes.mirror());
    }
  }

  void requireBindable(MirrorSpec spec, Group group, MirrorVolumes volumes) {
    for (Member member : group.members()) {
      volumes.find(member.volume()).ifPresent(it -> claims.requireBindable(spec, member, it));
    }
  }

  /**
   * Refuses unless the held instant is the target's newest. Returns what the user should know of
   * newer data that cannot be used.
   */
  String requireNewest(MirrorRecord mirror, MirrorSource source) {
    SortedMap<String, BackupRecord> newest;
    try {
      newest = source.newest();
    } catch (RefusedException refused) {
      throw refusal("%s", refused.getMessage()); // a lost source has no next run to wait for
    }
    if (mirror.held().stream()
        .flatMap(it -> it.members().stream())
        .map(it -> it.backup().backup())
        .toList()
        .equals(newest.values().stream().map(BackupRecord::id).toList())) {
      return leftBehind(mirror.spec(), newest, source);
    }
    throw new RefusedException(Kind.IN_PROGRESS, "the standbys are applying the newest backups");
  }

  private String leftBehind(
      MirrorSpec spec, SortedMap<String, BackupRecord> newest, MirrorSource source) {
    List<BackupRecord> newer =
        newest.entrySet().stream()
            .flatMap(it -> source.newerThan(it.getKey(), it.getValue()))
            .toList();
    Optional<String> damage =
        newer.stream()
            .filter(BackupRecord::damaged)
            .map(it -> "the newer backup '%s' is damaged".formatted(it.manifest().name()))
            .findFirst();
    if (damage.isPresent()) {
      throw refusal("%s", damage.get());
    }
    if (spec.promotion().equals(MirrorSpec.SWITCHOVER)
        && !(newer.isEmpty() && newest.values().stream().allMatch(BackupRecord::isFinal))) {
      throw refusal(
          "the source is not demoted, so writes would be lost: run 'ashlar mirror demote' in its"
              + " cluster");
    }
    String unreadable = catalog.target(spec.target()).value().message();
    if (!unreadable.isEmpty()) {
      return "the target may have newer data: " + unreadable;
    }
    return newer.isEmpty()
        ? ""
        : "backup '%s' is newer, but not part of a complete group"
            .formatted(newer.getFirst().manifest().name());
  }

  /** Carries the decision out. */
  MirrorRecord promote(MirrorRecord mirror) {
    MirrorSpec spec = mirror.spec();
    List<Member> members =
        MirrorFollower.included(mirror.held(), mirror).map(Group::members).orElse(List.of());
    try {
      for (Member member : members) {
        standbyOf(member).ifPresent(it -> requireTakeover(spec, member, it));
      }
    } catch (RefusedException refused) {
      if (refused.kind() != Kind.WRONG_STATE || members.stream().anyMatch(this::isPromoted)) {
        throw refused;
      }
      return mirror.in(Phase.CATCHING_UP).stuckOn(refused.getMessage());
    }
    members.forEach(member -> standbyOf(member).ifPresent(it -> promote(spec, member, it)));
    members.forEach(it -> claims.bind(spec, it, volumeOf(it).orElseThrow(() -> lost(it))));
    return mirror.in(Phase.PRIMARY).saying(mirror.stuck() ? "" : mirror.message());
  }

  private Optional<VolumeRecord> volumeOf(Member member) {
    return records
        .find(member.volume().value())
        .map(Versioned::value)
        .filter(VolumeRecord::visible);
  }

  private boolean isPromoted(Member member) {
    return volumeOf(member)
        .filter(it -> RestoreChanges.unfinished(it).isEmpty() && member.isAppliedTo(it))
        .isPresent();
  }

  /** Empty once it is promoted. */
  private Optional<VolumeRecord> standbyOf(Member member) {
    VolumeRecord volume = volumeOf(member).orElseThrow(() -> lost(member));
    if (RestoreChanges.unfinished(volume).isEmpty() && member.isAppliedTo(volume)) {
      return Optional.empty();
    }
    var _ = snapshotOf(member, volume);
    return Optional.of(volume);
  }

  private static VolumeSnapshot snapshotOf(Member member, VolumeRecord standby) {
    return RestoreChanges.active(standby)
        .filter(Restore::follows)
        .flatMap(_ -> member.snapshotIn(standby))
        .orElseThrow(() -> lost(member));
  }

  private static RefusedException lost(Member member) {
    return refusal(
        "the standby of %s was deleted or changed during the failover. To go on without it, exclude"
            + " it from the mirror",
        member.name());
  }

  private boolean isWritable(String target) {
    return catalog
        .targets
        .cached()
        .get(target)
        .filter(it -> !it.value().spec().readOnly())
        .isPresent();
  }

  private Optional<BackupRecord> finalBackup(Member member) {
    return catalog
        .byId(member.backup().backup())
        .map(Versioned::value)
        .filter(BackupRecord::isFinal);
  }

  /** The demoted side may be cancelling. */
  private void requireTakeover(MirrorSpec spec, Member member, VolumeRecord standby) {
    if (!spec.promotion().equals(MirrorSpec.NOW)
        && isWritable(spec.target())
        && finalBackup(member).isPresent()
        && !succession.claim(spec.target(), standby, member.backup().backup(), false)) {
      throw refusal("the demotion of the source was cancelled, or another standby has taken over");
    }
  }

  private void promote(MirrorSpec spec, Member member, VolumeRecord standby) {
    // First, because the volume takes writes from its promotion on.
    if (isWritable(spec.target())) {
      backups.createBaseline(
          returned(member, standby), snapshotOf(member, standby), finalBackup(member).isPresent());
    }
    var _ = restores.promoteAfter(standby, now -> returned(member, now));
    events.volume(
        standby.id(),
        Events.normal("Restored", "Restored from backup %s", member.backup().backup()));
  }

  private static VolumeRecord returned(Member member, VolumeRecord standby) {
    VolumeSnapshot snapshot = snapshotOf(member, standby);
    return member.isAppliedTo(standby)
        ? standby
        : RestoreChanges.returnedTo(standby, snapshot, member.source(), member.backup());
  }
}
