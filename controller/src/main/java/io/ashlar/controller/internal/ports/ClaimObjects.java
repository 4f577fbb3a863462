package io.ashlar.controller.internal.ports;

import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.internal.ClaimTemplate;
import io.ashlar.controller.state.internal.ScaledWorkload;
import java.util.List;
import java.util.Optional;

/**
 * Creates the orchestrator's claims, and stops and starts their workloads. Calls block, and throw a
 * {@link RefusedException} that says what to do.
 */
public interface ClaimObjects {
  /** Empty if the volume has no PersistentVolume that names a claim. */
  Optional<ClaimTemplate> templateOf(VolumeRecord volume);

  /** Refuses if {@link #bind} would, as far as that can be known. Changes nothing. */
  void requireBindable(ClaimTemplate claim, String volumeName, long sizeBytes);

  /** Creates a PersistentVolume and its claim. Idempotent. */
  void bind(ClaimTemplate claim, VolumeRecord volume);

  /** Who uses the volume's claim now. */
  Users usersOf(VolumeRecord volume);

  /** Scales a workload down, unless it is gone. Idempotent. */
  void stop(ScaledWorkload workload);

  /** Scales it up again, unless it is gone or has been scaled since. Idempotent. */
  void start(ScaledWorkload workload);

  /**
   * @param pods the names of those that have not ended
   * @param workloads those that have yet to be scaled down
   * @param obstacles why scaling cannot end some pods, with the remedy
   */
  record Users(List<String> pods, List<ScaledWorkload> workloads, List<String> obstacles) {
    public static final Users NONE = new Users(List.of(), List.of(), List.of());
  }
}
