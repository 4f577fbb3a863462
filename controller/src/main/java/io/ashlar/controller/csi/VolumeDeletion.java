package io.ashlar.controller.csi;

import io.ashlar.controller.csi.internal.CsiCalls;
import io.ashlar.controller.internal.service.Services;
import io.ashlar.controller.internal.volume.VolumeService;
import java.util.OptionalLong;

/**
 * @deprecated use {@link VolumeService}
 */
@Deprecated
public final class VolumeDeletion {
  private final Services services;

  public VolumeDeletion(VolumeWork work) {
    this.services = work.services();
  }

  public void delete(String volumeId, OptionalLong atRevision) {
    services.volumes().delete(volumeId, atRevision, CsiCalls.deadline(services));
  }

  public void deleteThoughOld(String volumeId, OptionalLong atRevision) {
    services.volumes().deleteEvenIfStale(volumeId, atRevision, CsiCalls.deadline(services));
  }
}
