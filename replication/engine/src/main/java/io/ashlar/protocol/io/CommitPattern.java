package io.ashlar.protocol.io;

/**
 * Predicts the write after which the client will flush. Where syncs are slower than the network,
 * only that write should wait for one.
 *
 * <p>A commit is the writes between two flushes. Its length is predicted from that of the previous
 * one, because a journal alternates between its records and its commit block.
 */
final class CommitPattern {
  private static final int WRITES_MAX = 16;

  /** Predictions are right this many times more often than wrong before they are used. */
  private static final int CONFIDENCE_NEEDED = 1;

  private static final int CONFIDENCE_MAX = 2;

  /** By the length of a commit, that of the next. Index 0 stands for all longer ones. */
  private final int[] next = new int[WRITES_MAX + 1];

  private final int[] confidence = new int[WRITES_MAX + 1];
  private int previous;
  private long writes;

  /** Ends the commit, and returns whether it had a write. */
  boolean flushed() {
    if (writes == 0) {
      return false;
    }
    int length = writes > WRITES_MAX ? 0 : (int) writes;
    if (next[previous] == length) {
      confidence[previous] = Math.min(CONFIDENCE_MAX, confidence[previous] + 1);
    } else if (confidence[previous] > 0) {
      confidence[previous]--;
    } else {
      next[previous] = length;
    }
    previous = length;
    writes = 0;
    return true;
  }

  /** Counts a write, and returns whether a flush is expected after it. */
  boolean nextWriteIsLast() {
    writes++;
    return confidence[previous] >= CONFIDENCE_NEEDED && writes == next[previous];
  }
}
