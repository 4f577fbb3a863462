package io.ashlar.controller.protection.repository;

import io.ashlar.backup.Manifest;
import io.ashlar.controller.cluster.tenancy.VolumeShape;
import io.ashlar.controller.state.ClaimState;
import io.ashlar.controller.state.FormatState;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.controller.state.VolumeSpec;
import io.ashlar.keys.WrappedKey;
import io.ashlar.model.VolumeParameter;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Describes volumes and snapshots in the terms of the repository format. */
public final class Manifests {
  /** A restored volume inherits these, unless a claim's class and labels describe it. */
  private static final Set<VolumeParameter> OWN_SETTINGS =
      EnumSet.of(
          VolumeParameter.KEEP_DELETED,
          VolumeParameter.BACKUP_EXEMPT,
          VolumeParameter.IOPS_LIMIT,
          VolumeParameter.IOPS_READ_LIMIT,
          VolumeParameter.IOPS_WRITE_LIMIT,
          VolumeParameter.BANDWIDTH_LIMIT,
          VolumeParameter.BANDWIDTH_READ_LIMIT,
          VolumeParameter.BANDWIDTH_WRITE_LIMIT,
          VolumeParameter.READ_POLICY,
          VolumeParameter.READ_AHEAD,
          VolumeParameter.WRITE_THROUGH,
          VolumeParameter.NFS_SQUASH);

  private Manifests() {}

  /** What a volume inherits whose settings come from elsewhere, as a claim's do. */
  public static Map<String, String> basicParameters(Manifest backup) {
    Map<String, String> parameters = new TreeMap<>(backup.volume().parameters());
    OWN_SETTINGS.forEach(it -> parameters.remove(it.key()));
    return parameters;
  }

  public static Manifest.Volume volume(VolumeRecord volume) {
    VolumeSpec spec = volume.spec();
    List<Manifest.Origin> origins = new ArrayList<>();
    volume
        .source()
        .ifPresent(source ->
            source
                .origins()
                .forEach(
                    it -> origins.add(new Manifest.Origin(it.volume().value(), it.lastEpoch()))));
    origins.add(new Manifest.Origin(volume.id().value(), Integer.MAX_VALUE));
    // Placement is left out: it names nodes and zones that another cluster lacks.
    Map<String, String> parameters =
        new TreeMap<>(
            Map.of(
                VolumeParameter.REPLICAS.key(), String.valueOf(spec.replicas()),
                VolumeParameter.FAILURE_MODE.key(), spec.failureMode().text(),
                VolumeParameter.COMPRESSION.key(), spec.compression().text(),
                VolumeParameter.ENCRYPTION.key(), String.valueOf(volume.key().isPresent()),
                VolumeParameter.SECTOR_SIZE.key(),
                    VolumeParameter.SECTOR_SIZE.in(spec.settings())));
    for (VolumeParameter own : OWN_SETTINGS) {
      if (spec.settings().containsKey(own.key())) {
        parameters.put(own.key(), own.in(spec.settings()));
      }
    }
    return new Manifest.Volume(
        volume.id().value(),
        spec.name(),
        spec.claim().map(ClaimState::namespace).orElse(""),
        spec.claim().map(ClaimState::name).orElse(""),
        spec.uses().getFirst().fsType(),
        parameters,
        volume.key().map(WrappedKey::text).orElse(""),
        volume.key().map(WrappedKey::check).orElse(""),
        origins,
        spec.claimMetadata(),
        spec.claim().flatMap(ClaimState::namespaceUid));
  }

  public static Manifest.Point untaken(VolumeRecord volume, long nowMillis) {
    return new Manifest.Point(
        0,
        0,
        nowMillis,
        volume.spec().sizeBytes(),
        volume.spec().sizeBytes(),
        volume.format().name(),
        volume.fsType());
  }

  public static Manifest.Point point(VolumeRecord volume, VolumeSnapshot taken) {
    return new Manifest.Point(
        taken.number(),
        volume.membership().snapshot(taken.number()).orElseThrow().version(),
        taken.createdMillis(),
        taken.sizeBytes(),
        taken.restoreBytes(),
        // A raw clone of a file system counts as formatted, but no drill may mount what its user
        // wrote.
        (VolumeShape.of(volume).block() ? FormatState.NEVER_FORMATTED : taken.format()).name(),
        taken.fsType());
  }
}
