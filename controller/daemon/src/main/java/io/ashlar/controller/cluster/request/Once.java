package io.ashlar.controller.cluster.request;

import io.ashlar.controller.state.RefusedException;
import io.ashlar.model.VolumeId;
import java.util.Optional;

/**
 * Makes a rewind or a replacement conditional, so that any controller may repeat its request, at
 * any time, and it still begins at most once. The services call this in their compare-and-set.
 */
@FunctionalInterface
public interface Once {
  /**
   * For a request that its caller makes only once. Its time is even and that of a conditional one
   * odd, so that two requests of the same instant are not taken for each other.
   */
  Once UNCONDITIONAL = (_, _, nowMillis) -> nowMillis & ~1L;

  /** The time that identifies a conditional request that is accepted now. */
  static long conditionalMillis(long nowMillis) {
    return nowMillis | 1;
  }

  /**
   * Returns the time to record as that of the request, which also identifies it.
   *
   * @param lastMillis that of the volume's last operation of this kind
   * @throws RefusedException if the operation must not begin
   */
  long admit(VolumeId volume, Optional<Long> lastMillis, long nowMillis);
}
