package io.ashlar.controller.protection.mirror;

import com.google.common.base.Suppliers;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.platform.orchestrator.BackupEnvironment;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.MirrorSpec;
import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The volumes of a mirror in this cluster.
 *
 * @param claimed asks the orchestrator for the volumes of the selected claims
 */
record MirrorVolumes(
    String mirror, MirrorSpec spec, List<VolumeRecord> all, Supplier<List<VolumeId>> claimed) {

  MirrorVolumes {
    all =
        all.stream()
            .filter(it -> it.visible() && !RestoreChanges.isScratch(it))
            .filter(it -> spec.memberOf(mirror, it).isPresent())
            .toList();
  }

  /** From the cache. */
  static MirrorVolumes of(
      String mirror, MirrorSpec spec, Cluster cluster, BackupEnvironment environment) {
    return new MirrorVolumes(
        mirror,
        spec,
        cluster.volumes().cached().values(),
        Suppliers.memoize(() -> environment.claimedVolumes(spec.namespace(), spec.selector())));
  }

  String memberOf(VolumeRecord volume) {
    return spec.memberOf(mirror, volume).orElseThrow();
  }

  /** For messages. */
  String describe(List<VolumeRecord> volumes) {
    return volumes.stream()
        .map(this::memberOf)
        .distinct()
        .sorted()
        .collect(Collectors.joining(", "));
  }

  Optional<VolumeRecord> find(VolumeId id) {
    return all.stream().filter(it -> it.id().equals(id)).findFirst();
  }

  List<VolumeRecord> in(Predicate<Restore> state) {
    return all.stream()
        .filter(it -> RestoreChanges.unfinished(it).filter(state).isPresent())
        .toList();
  }

  List<VolumeRecord> standbys() {
    return in(Restore::follows);
  }

  List<VolumeRecord> demoted() {
    return in(Restore::demoted);
  }

  /** Those that hold data of this cluster. */
  List<VolumeRecord> own() {
    return Stream.concat(writable().stream(), demoted().stream()).toList();
  }

  /** Those that take writes, or will after their restore. A retained volume has lost its claim. */
  List<VolumeRecord> writable() {
    List<VolumeRecord> writable =
        all.stream()
            .filter(it ->
                RestoreChanges.unfinished(it)
                    .filter(own -> own.follows() || own.demoted())
                    .isEmpty())
            .toList();
    if (writable.isEmpty() || !spec.selectsClaims()) {
      return writable;
    }
    List<VolumeId> bound = claimed.get();
    return writable.stream()
        .filter(it -> it.spec().claim().isEmpty() || bound.contains(it.id()))
        .toList();
  }
}
