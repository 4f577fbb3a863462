package io.ashlar.controller.csi;

import io.ashlar.controller.state.HealthReport;
import io.ashlar.controller.state.VolumeFault;
import io.ashlar.controller.state.VolumeSummary;
import io.ashlar.csi.v1.VolumeCondition;
import io.ashlar.csi.v1.VolumeHealth;
import io.ashlar.csi.v1.VolumeHealthErrorType;
import io.ashlar.model.VolumeId;

/** A health report in both generations of CSI volume health. */
final class HealthMessages {
  private HealthMessages() {}

  /** CSI 1.12, which the external health monitor reads. */
  static VolumeCondition condition(HealthReport report) {
    return VolumeCondition.newBuilder()
        .setAbnormal(report.isUnhealthy())
        .setMessage(report.message())
        .build();
  }

  /** CSI 1.13. */
  static VolumeHealth health(VolumeId volume, HealthReport report) {
    VolumeHealth.Builder health = VolumeHealth.newBuilder().setVolumeId(volume.value());
    if (report.impaired() || report.state() == VolumeSummary.State.INCOMPLETE) {
      health
          .addHealthStatusesBuilder()
          .setStatus(
              report.state().writable()
                  ? VolumeHealthErrorType.DEGRADED
                  : VolumeHealthErrorType.INACCESSIBLE)
          .setReason(report.state().text())
          .setMessage(report.message());
    }
    for (VolumeFault fault : report.faults()) {
      health
          .addHealthStatusesBuilder()
          .setStatus(
              fault.kind() == VolumeFault.Kind.DATA_LOST
                  ? VolumeHealthErrorType.DATA_LOSS
                  : VolumeHealthErrorType.DEGRADED)
          .setReason(fault.kind().reason())
          .setMessage(fault.detail());
    }
    return health.build();
  }
}
