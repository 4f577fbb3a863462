package io.ashlar.controller.internal.request;

import io.ashlar.controller.state.RefusedException;
import io.ashlar.model.VolumeId;
import java.util.Optional;

/**
 * Makes a rewind or a replacement conditional, so that any controller may repeat its request, at
 * any time, and it still begins at most once. The services call this in their compare-and-set.
 */
@FunctionalInterface
public interface Once {
  /** For a request that its caller makes only once. */
  Once UNCONDITIONAL = (_, _, nowMillis) -> nowMillis;

  /**
   * Returns the time to record as that of the request, which also identifies it.
   *
   * @param lastMillis that of the volume's last operation of this kind
   * @throws RefusedException if the operation must not begin
   */
  long admit(VolumeId volume, Optional<Long> lastMillis, long nowMillis);
}
