package io.ashlar.controller.placement.space;

import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;

/**
 * Space that a replica will still take on its node.
 *
 * @param heldBytes what it takes already
 * @param measured false if {@code pendingBytes} is only an upper bound
 */
public record Claim(
    Kind kind,
    VolumeRecord volume,
    Member member,
    long pendingBytes,
    long heldBytes,
    boolean measured) {
  /** By priority. Work of one kind is admitted regardless of later kinds, which then yield. */
  public enum Kind {
    /** A resync, a rollback, or the filling of a clone. */
    COPY,
    /** A restore whose remaining size is known. */
    RESTORE,
    /** An import, or a restore of unknown size: either may fill its whole volume. */
    UNSIZED
  }
}
