package io.ashlar.store.map;

import java.util.Arrays;

/**
 * Detects a walk over a map in address order, and selects the leaves to read with a missing one.
 * Listings, merges, shard moves and sequential clients thus batch their reads without knowing it.
 * Loop thread only.
 */
final class ReadAhead {
  /** Random access often produces a shorter streak by chance. */
  private static final int STREAK_MIN = 3;

  private static final int STREAK_MAX = STREAK_MIN + 3;

  /** Bounds the delay for the missing leaf when the leaves are scattered. */
  private static final int SEEKS_MAX = 8;

  private static final int NEAR_PAGES = 8;

  private final int leavesMax;

  ReadAhead(CacheBudget budget) {
    this.leavesMax = Math.max(4, budget.leavesMax() / 16);
  }

  /** The indexes to read, starting with the missing leaf's. */
  int[] select(InteriorPage mid, int missing) {
    if (mid.readEnd == 0 && mid.number() == mid.map.walkedMid + 1) {
      mid.streak = STREAK_MAX;
    }
    boolean inOrder = nextAbsent(mid, mid.readEnd) == missing;
    mid.streak = inOrder ? Math.min(STREAK_MAX, mid.streak + 1) : 0;
    mid.readEnd = missing + 1;
    if (mid.streak < STREAK_MIN) {
      return new int[] {missing};
    }
    mid.map.walkedMid = mid.number();
    int[] indexes = new int[Math.min(leavesMax, 4 << (2 * (mid.streak - STREAK_MIN)))];
    int count = 0;
    int seeks = 0;
    long page = NodeWord.pageNumber(mid.word(missing));
    for (int i = missing;
        i < InteriorPage.LEAVES && count < indexes.length && seeks < SEEKS_MAX;
        i = nextAbsent(mid, i + 1)) {
      seeks += Math.abs(NodeWord.pageNumber(mid.word(i)) - page) > NEAR_PAGES ? 1 : 0;
      page = NodeWord.pageNumber(mid.word(i));
      indexes[count++] = i;
      mid.readEnd = i + 1;
    }
    return Arrays.copyOf(indexes, count);
  }

  /** The next leaf that is stored and not cached. */
  private static int nextAbsent(InteriorPage mid, int from) {
    int i = from;
    while (i < InteriorPage.LEAVES && (!NodeWord.isNode(mid.word(i)) || mid.leaf(i) != null)) {
      i++;
    }
    return i;
  }
}
