package io.ashlar.controller.csi;

import io.ashlar.controller.csi.internal.CsiCalls;
import io.ashlar.controller.internal.attachment.AttachmentService;
import io.ashlar.controller.internal.service.Services;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.csi.v1.ControllerPublishVolumeRequest;
import io.ashlar.csi.v1.ControllerUnpublishVolumeRequest;

/**
 * @deprecated use {@link AttachmentService}
 */
@Deprecated
public final class Publishing {
  private final Services services;

  public Publishing(VolumeWork work) {
    this.services = work.services();
  }

  public VolumeRecord publish(ControllerPublishVolumeRequest request) {
    return CsiCalls.publish(services, request);
  }

  public void unpublish(ControllerUnpublishVolumeRequest request) {
    CsiCalls.unpublish(services, request);
  }
}
