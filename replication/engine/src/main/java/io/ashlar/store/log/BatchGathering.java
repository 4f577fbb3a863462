package io.ashlar.store.log;

import io.ashlar.env.Timers;

/**
 * Delays a batch while more writes are about to join it. Beyond the map cache, writes arrive one at
 * a time as their leaves load, and each would otherwise take a header page of its own. Only the
 * writes of a replica with a deep queue wait, and any other append ends the delay. Loop thread
 * only.
 */
final class BatchGathering {
  private static final int LOADING_MIN = 4;
  private static final int ENTRIES_WANTED = 16;
  private static final long DELAY_NANOS_MAX = 5_000_000;

  private final Timers timers;
  private final Runnable expired;
  private boolean gathering;

  /** Identifies the current delay to its timer. */
  private long round;

  BatchGathering(Timers timers, Runnable expired) {
    this.timers = timers;
    this.expired = expired;
  }

  boolean isGathering() {
    return gathering;
  }

  /**
   * An append was queued.
   *
   * @param first whether it is alone in the queue
   * @param queuedEntries including its own
   * @param loading the writes of its replica that still wait for index pages
   */
  void queued(boolean first, int queuedEntries, int loading) {
    if (loading < LOADING_MIN || queuedEntries >= Math.min(ENTRIES_WANTED, loading)) {
      end();
    } else if (first) {
      gathering = true;
      long mine = ++round;
      timers.after(DELAY_NANOS_MAX, () -> expire(mine));
    }
  }

  void end() {
    gathering = false;
  }

  private void expire(long itsRound) {
    if (gathering && itsRound == round) {
      end();
      expired.run();
    }
  }
}
