package io.ashlar.controller.protection.mirror;

import io.ashlar.controller.cluster.request.VolumeRecords;
import io.ashlar.controller.cluster.request.VolumeUses;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.ClaimObjects;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.restore.RestoreToClaim;
import io.ashlar.controller.protection.restore.volume.RestoreVolumes;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.ClaimTemplate;
import io.ashlar.controller.state.OriginalClaim;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.MirrorRecord.Member;
import io.ashlar.controller.state.backup.MirrorSpec;
import io.ashlar.controller.volume.SizeRange;
import io.ashlar.controller.volume.VolumeRequest;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Creates a member's standby as its StorageClass would, and at a failover its claim. Blocks. */
public record MirrorClaims(
    BackupRecords catalog,
    RestoreVolumes restores,
    RestoreToClaim toClaim,
    VolumeRecords records,
    Optional<ClaimObjects> objects) {
  private static final int NAME_CHARS_MAX = 128;

  VolumeRecord createStandby(MirrorVolumes volumes, String member, BackupRecord backup) {
    MirrorSpec spec = volumes.spec();
    String fileSystem = backup.manifest().volume().fileSystem();
    String claim = spec.namespace() + "/" + member;
    String mode =
        OriginalClaim.of(backup, claim).filter(OriginalClaim::isShared).isPresent()
            ? VolumeUses.MULTI_NODE_MULTI_WRITER
            : VolumeUses.SINGLE_NODE_WRITER;
    VolumeRequest request =
        VolumeRequest.of(
            freeName(volumes, member),
            SizeRange.exactly(backup.manifest().snapshot().sizeBytes()),
            fileSystem.isEmpty() ? VolumeUses.block(mode) : VolumeUses.mount(fileSystem, mode),
            Map.of());
    if (spec.selectsClaims()) {
      request = toClaim.inClass(request, wanted(spec, member, Optional.of(backup)));
    }
    return restores.createStandby(request, backup, spec.target(), spec.keySecret());
  }

  private String freeName(MirrorVolumes volumes, String member) {
    MirrorSpec spec = volumes.spec();
    String name =
        IntStream.iterate(0, turn -> turn + 1)
            .limit(spec.selectsClaims() ? Long.MAX_VALUE : 1)
            .mapToObj(turn -> spec.standbyName(volumes.mirror(), member, turn))
            .filter(it -> isFree(it, volumes))
            .findFirst()
            .orElseThrow(() ->
                new RefusedException(
                    Kind.WRONG_STATE,
                    "volume %s exists here, and cannot follow the other cluster's: save what"
                        + " you need of it, and delete it, also from the trash",
                    member));
    if (name.length() > NAME_CHARS_MAX) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "the name of standby %s is longer than %d characters: give the mirror a shorter name, or"
              + " exclude the claim",
          name,
          NAME_CHARS_MAX);
    }
    return name;
  }

  /** A volume that the mirror does not see yet may be the standby from an earlier attempt. */
  private boolean isFree(String name, MirrorVolumes volumes) {
    Optional<VolumeRecord> holder = records.findByIdOrName(name).map(Versioned::value);
    if (holder
        .filter(
            it -> !it.deleted() && it.spec().claim().isEmpty() && volumes.find(it.id()).isEmpty())
        .isPresent()) {
      throw new RefusedException(Kind.IN_PROGRESS, "standby %s is being created", name);
    }
    return holder.isEmpty();
  }

  private static RestoreToClaim.Wanted wanted(
      MirrorSpec spec, String member, Optional<BackupRecord> backup) {
    return new RestoreToClaim.Wanted(
        spec.namespace() + "/" + member,
        spec.storageClass(),
        spec.keySecret(),
        backup,
        Optional.empty());
  }

  /** Refuses if {@link #bind} would, as far as that can be known. */
  void requireBindable(MirrorSpec spec, Member member, VolumeRecord volume) {
    missingClaim(spec, member, volume)
        .ifPresent(it ->
            objects
                .orElseThrow()
                .requireBindable(it, volume.spec().name(), volume.spec().sizeBytes()));
  }

  /** Idempotent. */
  void bind(MirrorSpec spec, Member member, VolumeRecord volume) {
    missingClaim(spec, member, volume).ifPresent(it -> objects.orElseThrow().bind(it, volume));
  }

  private Optional<ClaimTemplate> missingClaim(
      MirrorSpec spec, Member member, VolumeRecord volume) {
    if (!spec.selectsClaims()) {
      return Optional.empty();
    }
    var bound = objects.flatMap(it -> it.volumeOf(spec.namespace(), member.name()));
    if (bound.filter(it -> !it.equals(volume.id())).isPresent()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "claim %s/%s exists here with another volume than its standby %s: delete the claim",
          spec.namespace(),
          member.name(),
          volume.spec().name());
    }
    // The source may have deleted the backup itself, but any other describes the claim too.
    Optional<BackupRecord> described = catalog.newest(member.source(), spec.target(), _ -> true);
    return bound.isPresent()
        ? Optional.empty()
        : Optional.of(toClaim.templateFor(volume, wanted(spec, member.name(), described)));
  }
}
