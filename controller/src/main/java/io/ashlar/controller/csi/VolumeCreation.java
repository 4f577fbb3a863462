package io.ashlar.controller.csi;

import io.ashlar.controller.csi.internal.CsiCalls;
import io.ashlar.controller.internal.service.Services;
import io.ashlar.controller.internal.volume.RestoreSeed;
import io.ashlar.controller.internal.volume.VolumeService;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.csi.v1.CreateVolumeRequest;
import java.util.Optional;

/**
 * @deprecated use {@link VolumeService}
 */
@Deprecated
public final class VolumeCreation {
  private final Services services;

  public VolumeCreation(VolumeWork work) {
    this.services = work.services();
  }

  public VolumeRecord create(CreateVolumeRequest request) {
    return create(request, Optional.empty());
  }

  public VolumeRecord create(CreateVolumeRequest request, Optional<VolumeRecord> template) {
    return services
        .volumes()
        .create(CsiCalls.volumeRequest(request), template, CsiCalls.deadline(services));
  }

  public VolumeRecord create(CreateVolumeRequest request, VolumeSeed seed) {
    return services
        .volumes()
        .createForRestore(
            CsiCalls.volumeRequest(request),
            new RestoreSeed(seed.restore(), seed.key(), seed.defaults()),
            CsiCalls.deadline(services));
  }
}
