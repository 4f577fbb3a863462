package io.ashlar.protocol.io;

import io.ashlar.model.Version;

/**
 * Hands out a coordinator's sequence numbers. They continue from one epoch to the next, and start
 * again in a new epoch that has no room for them. Loop thread only.
 */
final class EpochSequence {
  private int epochOfLast;
  private long last;

  /** The last sequence, from which this epoch continues. */
  long last(int epoch) {
    return epoch != epochOfLast && last >= Version.sequenceMax(epoch) ? 0 : last;
  }

  /** Returns the first of {@code count} consecutive versions. */
  long take(int epoch, long count) {
    long first = last(epoch) + 1;
    last = first + count - 1;
    epochOfLast = epoch;
    return Version.of(epoch, first);
  }

  boolean isExhausted(int epoch) {
    return last(epoch) >= Version.sequenceMax(epoch);
  }
}
