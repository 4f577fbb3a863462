package io.ashlar.controller.cluster.tenancy;

import io.ashlar.backup.Manifest;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeUse;
import java.util.List;

/** The volume mode and size of some data, or of the claim that is to get it. */
public record VolumeShape(boolean block, long sizeBytes) {
  public static VolumeShape of(VolumeRecord volume) {
    return of(volume.spec().uses(), volume.spec().sizeBytes());
  }

  public static VolumeShape of(List<VolumeUse> uses, long sizeBytes) {
    return new VolumeShape(uses.stream().anyMatch(VolumeUse::block), sizeBytes);
  }

  public static VolumeShape of(Manifest backup) {
    return new VolumeShape(backup.volume().fileSystem().isEmpty(), backup.snapshot().sizeBytes());
  }

  String mode() {
    return block ? "Block" : "Filesystem";
  }
}
