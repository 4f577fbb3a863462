package io.ashlar.controller.csi;

import io.ashlar.controller.internal.request.Deadline;

/**
 * @deprecated use {@link Deadline}
 */
@Deprecated
public final class CallDeadline {
  private final Deadline deadline;

  CallDeadline(Deadline deadline) {
    this.deadline = deadline;
  }

  public long leftNanos() {
    return deadline.remainingNanos();
  }
}
