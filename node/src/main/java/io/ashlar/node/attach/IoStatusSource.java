package io.ashlar.node.attach;

import io.ashlar.model.VolumeId;
import java.util.Optional;

/** Reports how an attached volume's I/O is doing, without issuing any. */
public interface IoStatusSource {
  /**
   * The view of the volume's coordinator.
   *
   * @param stalledOn what I/O waits for; empty if it proceeds
   * @param inSync replicas in the in-sync set
   * @param wanted replicas in total, the first one included
   */
  record IoStatus(String stalledOn, int inSync, int wanted) {}

  IoStatus ioStatus(VolumeId volume);

  /** Describes the wait for missing replicas after a power loss, if the volume is in one. */
  default Optional<String> powerLossWait(VolumeId volume) {
    return Optional.empty();
  }
}
