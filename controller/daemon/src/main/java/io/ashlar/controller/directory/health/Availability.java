package io.ashlar.controller.directory.health;

import io.ashlar.controller.state.HealthReport;
import io.ashlar.controller.state.VolumeFault;
import io.ashlar.controller.state.VolumeRecord;
import java.util.Optional;

/** Whether a volume could serve an application now. Pure. */
public final class Availability {
  private Availability() {}

  /** Why it could not accept writes, as a phrase that follows its name. */
  public static Optional<String> blockingReason(VolumeRecord volume, HealthReport health) {
    String nodes =
        health.unreachable().isEmpty()
            ? ""
            : " (unreachable: " + HealthReport.names(health.unreachable()) + ")";
    if (health.available() == 0) {
      return Optional.of("has no reachable in-sync replica" + nodes);
    }
    if (health.available() < volume.spec().copiesToWrite()) {
      return Optional.of("has too few in-sync replicas to accept writes" + nodes);
    }
    return health.available() == 1 && health.has(VolumeFault.Kind.STALLED)
        ? Optional.of("has I/O that cannot complete")
        : Optional.empty();
  }
}
