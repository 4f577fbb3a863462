package io.ashlar.protocol;

import io.ashlar.wire.Message;

/**
 * What probes have shown of a replica's disks. A request that waits behind other work is not
 * overdue while they make progress (I31). Loop thread only.
 */
public final class DiskProgress {
  private static final int PROBES_PER_TIMEOUT = 4;

  /** After this long as the oldest, a request is lost although the disks complete other work. */
  private static final long EXCUSED_NANOS_MAX = 120_000_000_000L;

  private long probedAt = Long.MIN_VALUE;
  private long busyAt = Long.MIN_VALUE;
  private long progressAt = Long.MIN_VALUE;

  /** Whether to send a probe now; if so, it counts as sent. */
  public boolean startProbe(long blockedSince, long now, long timeoutNanos) {
    boolean due = now - Math.max(blockedSince, probedAt) >= timeoutNanos / PROBES_PER_TIMEOUT;
    probedAt = due ? now : probedAt;
    return due;
  }

  /** Takes ownership of a probe's response. */
  public void reported(Message response, long now) {
    if (response instanceof Message.Done done && done.detail() >= 0) {
      busyAt = now;
      progressAt = Math.max(progressAt, now - done.detail());
    }
    response.discard();
  }

  /** When the timeout of a request that has been the oldest since then starts. */
  public long stalledSince(long blockedSince) {
    return Math.clamp(progressAt, blockedSince, blockedSince + EXCUSED_NANOS_MAX);
  }

  /** Whether the replica responds and has a hung disk, on which a retry would only queue up. */
  public boolean isHung(long now, long timeoutNanos) {
    return busyAt > now - timeoutNanos && busyAt - progressAt >= timeoutNanos;
  }
}
