package io.ashlar.protocol.peer;

import java.time.Duration;

/**
 * Evidence that a member's daemon is not running, which makes waiting for its timeout pointless. It
 * ends with the next handshake. Loop thread only.
 */
final class Absence {
  /** Later, the daemon may be running again behind a failed link. */
  private static final long NOTICE_LIFETIME = Duration.ofSeconds(10).toNanos();

  private long since = -1;
  private boolean announced;

  /** Returns true if this is the first evidence. */
  boolean begin(long now, boolean byNotice) {
    if (since >= 0) {
      return false;
    }
    since = now;
    announced = byNotice;
    return true;
  }

  void end() {
    since = -1;
    announced = false;
  }

  /** -1 without evidence. */
  long since() {
    return since;
  }

  boolean isAnnounced(long now) {
    return announced && now - since < NOTICE_LIFETIME;
  }
}
