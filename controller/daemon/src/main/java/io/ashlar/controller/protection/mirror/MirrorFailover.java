package io.ashlar.controller.protection.mirror;

import io.ashlar.controller.cluster.request.VolumeRecords;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.protection.backup.Backups;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.standby.Promotions;
import io.ashlar.controller.protection.standby.Succession;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.controller.state.backup.MirrorRecord;
import io.ashlar.controller.state.backup.MirrorRecord.Group;
import io.ashlar.controller.state.backup.MirrorRecord.Member;
import io.ashlar.controller.state.backup.MirrorRecord.Phase;
import io.ashlar.controller.state.backup.MirrorSpec;
import java.util.List;
import java.util.Optional;

/**
 * Promotes a mirror's standbys at the held instant. The decision is one change of the mirror's
 * record, and every step after it is idempotent.
 */
public record MirrorFailover(
    BackupRecords catalog,
    VolumeRecords records,
    Promotions promotions,
    Backups backups,
    Succession succession,
    MirrorClaims claims,
    Events events) {

  private static RefusedException refusal(String format, Object... arguments) {
    return new RefusedException(Kind.WRONG_STATE, format, arguments);
  }

  void requireBindable(MirrorSpec spec, Group group, MirrorVolumes volumes) {
    for (Member member : group.members()) {
      volumes.find(member.volume()).ifPresent(it -> claims.requireBindable(spec, member, it));
    }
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
    boolean isStandby = RestoreChanges.active(standby).filter(Restore::follows).isPresent();
    if (!isStandby) {
      throw lost(member);
    }
    return member.snapshotIn(standby).orElseThrow(() -> lost(member));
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
    if (!spec.promotesNow()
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
    var _ = promotions.after(standby, now -> returned(member, now));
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
