package io.ashlar.protocol.membership;

import io.ashlar.protocol.Timing;
import io.ashlar.protocol.state.RecordClient;

/**
 * Reads the record repeatedly while members are late. That refreshes the controller's advice, shows
 * a fence, and proves that this node was connected while it waited for them. Loop thread only.
 */
final class ControllerContact {
  /** After this many member timeouts, reads become rarer and may be slow. */
  private static final int EAGER_TIMEOUTS = 5;

  private final RecordClient record;
  private final long timeout;
  private boolean polling;
  private long startedAt;
  private long delayedAt = Long.MIN_VALUE;

  ControllerContact(RecordClient record, Timing timing) {
    this.record = record;
    this.timeout = timing.memberTimeout();
  }

  void poll(long now) {
    if (!polling) {
      polling = true;
      startedAt = now;
    }
    boolean eager = !hasLasted(now);
    if (eager && record.respondedAt() - record.requestedAt() > timeout / 2) {
      delayedAt = record.respondedAt(); // the request may have waited for this node's link
    }
    if (!record.busy() && now - record.respondedAt() >= (eager ? timeout / 4 : timeout)) {
      record.invalidate();
      record.readIfUncertain(now);
    }
  }

  void stop() {
    polling = false;
  }

  /** Whether the controller has had the time to notice a dead node. */
  boolean hasLasted(long now) {
    return polling && now - startedAt >= EAGER_TIMEOUTS * timeout;
  }

  /** After an outage of this node's own link, the members get a full timeout to respond. */
  boolean isSteady(long now) {
    long last = record.respondedAt();
    return polling
        && now - last < timeout / 4
        && last - startedAt >= timeout / 2
        && Math.max(delayedAt, record.failedAt()) <= last - timeout;
  }
}
