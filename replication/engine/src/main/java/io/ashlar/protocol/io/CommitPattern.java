package io.ashlar.protocol.io;

/**
 * Predicts the write after which the client will flush. A sync behind any other write would delay
 * the one that matters, on a disk whose syncs are slower than the network.
 *
 * <p>A commit is the writes between two flushes. Its length is predicted from that of the previous
 * one, because a journal alternates between its records and its commit block.
 */
final class CommitPattern {
  static final int WRITES_MAX = 16;

  /** Predictions are right this many times more often than wrong before they are used. */
  private static final int CONFIDENCE_NEEDED = 1;

  private static final int CONFIDENCE_MAX = 2;

  /** How long a replica that does not support early syncs is left alone. */
  static final int PAUSE_COMMITS = 64;

  /** By the length of a commit, that of the next. Index 0 stands for all longer ones. */
  private final int[] next = new int[WRITES_MAX + 1];

  private final int[] confidence = new int[WRITES_MAX + 1];

  private int previous;
  private long issuedAtFlush;
  private boolean predicted;
  private int pausedCommits;

  /**
   * @param issued the writes issued so far
   */
  void flushed(long issued) {
    if (issued == issuedAtFlush) {
      return;
    }
    int length = issued - issuedAtFlush > WRITES_MAX ? 0 : (int) (issued - issuedAtFlush);
    if (next[previous] == length) {
      confidence[previous] = Math.min(CONFIDENCE_MAX, confidence[previous] + 1);
    } else if (confidence[previous] > 0) {
      confidence[previous]--;
    } else {
      next[previous] = length;
    }
    previous = length;
    issuedAtFlush = issued;
    predicted = false;
    pausedCommits = Math.max(0, pausedCommits - 1);
  }

  /** Whether a flush is expected now. True at most once for each commit. */
  boolean expectsFlush(long issued) {
    boolean expected =
        !predicted
            && pausedCommits == 0
            && confidence[previous] >= CONFIDENCE_NEEDED
            && next[previous] > 0
            && issued - issuedAtFlush == next[previous];
    predicted |= expected;
    return expected;
  }

  void pause() {
    pausedCommits = PAUSE_COMMITS;
  }
}
