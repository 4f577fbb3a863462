package io.ashlar.codec;

/**
 * Skips compression attempts on incompressible data, which comes in long runs (already compressed
 * or encrypted content). After 16 consecutive failures only every 8th block is tried, until one
 * compresses. It depends only on the order of blocks, so it is deterministic. Confined to the
 * thread of its compressor.
 */
final class CompressibilityHeuristic {
  static final int FAILURES_MAX = 16;
  static final int TRY_ONE_OF = 8;

  private int failures;
  private int skipped;

  /**
   * @param skipping whether to begin as after those failures. The first block is tried anyway
   */
  CompressibilityHeuristic(boolean skipping) {
    if (skipping) {
      failures = FAILURES_MAX;
      skipped = TRY_ONE_OF - 1;
    }
  }

  boolean isSkipping() {
    return failures >= FAILURES_MAX;
  }

  /** Call once per block; if true, report the result to {@link #tried}. */
  boolean shouldTry() {
    if (!isSkipping()) {
      return true;
    }
    skipped = (skipped + 1) % TRY_ONE_OF;
    return skipped == 0;
  }

  void tried(boolean saved) {
    failures = saved ? 0 : Math.min(failures + 1, FAILURES_MAX);
  }
}
