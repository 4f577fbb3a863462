package io.ashlar.protocol.resync;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Dirty-extent bitmaps of one resync. An extent counts as verified only if its digests matched and
 * no write has touched it since. Loop thread only.
 */
final class ExtentDelta {
  private static final int RAISE_EXTENTS = 128;

  /** Each digest may need a disk read, which delays client requests. */
  private static final int DIGEST_EXTENTS = 64;

  private final BitSet extents = new BitSet();

  /** Extents whose version the target still lacks. A pull also transfers the version. */
  private final BitSet unraised = new BitSet();

  private BitSet toPull = new BitSet();

  /** The part in transfer, or empty. */
  private long[] pulling = {};

  /** Extents of the current comparison. */
  private BitSet toCompare = new BitSet();

  private int comparedUpTo;
  private final BitSet different = new BitSet();

  /** Not compared yet, not equal in the last comparison, or written to since that began. */
  private BitSet unverified = new BitSet();

  private long pulledExtents;

  /** Adds the listed extents up to and including {@code last}. */
  void add(long[] listed, long last) {
    for (long extent : listed) {
      if (extent <= last) {
        extents.set(Math.toIntExact(extent));
        unraised.set(Math.toIntExact(extent));
        unverified.set(Math.toIntExact(extent));
      }
    }
  }

  // ---- pulling

  void planPull() {
    planPull((BitSet) extents.clone());
  }

  /** Plans to pull the mismatches again. */
  void planPullOfDifferent() {
    planPull((BitSet) different.clone());
  }

  private void planPull(BitSet wanted) {
    toPull = wanted;
    pulling = new long[0];
  }

  /** Returns the same part until it is {@link #pulled}; empty when none is left. */
  long[] nextToPull(int most) {
    if (pulling.length == 0) {
      pulling = part(toPull, toPull.nextSetBit(0), most);
    }
    return pulling;
  }

  void pulled() {
    pulledExtents += pulling.length;
    raised(pulling);
    for (long extent : pulling) {
      toPull.clear(Math.toIntExact(extent));
    }
    pulling = new long[0];
  }

  /** Includes repeated pulls. */
  long pulledExtents() {
    return pulledExtents;
  }

  long leftToPull() {
    return toPull.cardinality();
  }

  // ---- extent versions

  /** The next extents that matched without a pull; empty when none is left. */
  long[] nextToRaise() {
    return part(unraised, unraised.nextSetBit(0), RAISE_EXTENTS);
  }

  /** The target now has the versions of these extents. */
  void raised(long[] part) {
    for (long extent : part) {
      unraised.clear(Math.toIntExact(extent));
    }
  }

  // ---- comparing

  void compareAll() {
    unverified.or(extents);
    startComparing();
  }

  /** Starts a comparison of the unverified extents. */
  void startComparing() {
    toCompare = unverified;
    unverified = new BitSet();
    comparedUpTo = 0;
    different.clear();
  }

  /** A write to these extents is in flight. */
  void written(long first, long last) {
    int extent = extents.nextSetBit(Math.toIntExact(first));
    while (extent >= 0 && extent <= last) {
      unverified.set(extent);
      extent = extents.nextSetBit(extent + 1);
    }
  }

  int unverifiedExtents() {
    return unverified.cardinality();
  }

  /** Empty when none is left. */
  long[] nextToCompare() {
    return part(toCompare, toCompare.nextSetBit(comparedUpTo), DIGEST_EXTENTS);
  }

  /** Takes one digest per extent from each side. */
  void compared(long[] part, long[] mine, long[] theirs) {
    for (int i = 0; i < part.length; i++) {
      if (mine[i] != theirs[i]) {
        different.set(Math.toIntExact(part[i]));
        unverified.set(Math.toIntExact(part[i]));
      }
    }
    comparedUpTo = behind(part);
  }

  int differentExtents() {
    return different.cardinality();
  }

  private static long[] part(BitSet from, int first, int most) {
    long[] part = new long[most];
    int count = 0;
    for (int extent = first; extent >= 0 && count < most; extent = from.nextSetBit(extent + 1)) {
      part[count++] = extent;
    }
    return Arrays.copyOf(part, count);
  }

  private static int behind(long[] part) {
    return Math.toIntExact(part[part.length - 1]) + 1;
  }
}
