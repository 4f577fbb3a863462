package io.ashlar.store.map;

/**
 * The root of 4 GiB of a block map: the highest version and the reference of 64 interior pages.
 * Always in memory, and stored in every checkpoint. It is run-length encoded, and copies are
 * copy-on-write, since most snapshot roots never change. Loop thread only.
 */
public final class Shard {
  static final int MIDS_SHIFT = 6;
  public static final int MIDS = 1 << MIDS_SHIFT;

  /** Blocks of a shard, as a power of two. */
  static final int BLOCKS_SHIFT =
      io.ashlar.model.Blocks.EXTENT_SHIFT + InteriorPage.LEAVES_SHIFT + MIDS_SHIFT;

  private static final long[] EMPTY = new long[2];

  /** The object and its tree entry, both again during a checkpoint, and an array header. */
  private static final int OVERHEAD_BYTES = 208;

  private final int number;

  /** Bit i is set if a run of equal entries starts at i. */
  private long starts = 1;

  /** The version and the reference of each run. */
  private long[] runs = EMPTY;

  private boolean shared = true;

  /** Cached children; null if there are none. */
  private InteriorPage[] mids;

  private byte cachedMids;

  public Shard(int number) {
    this.number = number;
  }

  /** A root with these {@link #MIDS} entries. */
  public static Shard of(int number, long[] versions, long[] words) {
    Shard shard = new Shard(number);
    shard.pack(versions, words);
    return shard;
  }

  private void pack(long[] versions, long[] words) {
    starts = 1;
    for (int i = 1; i < MIDS; i++) {
      if (versions[i] != versions[i - 1] || words[i] != words[i - 1]) {
        starts |= 1L << i;
      }
    }
    runs = new long[2 * Long.bitCount(starts)];
    shared = false;
    for (int i = 0; i < MIDS; i = endOfRun(i)) {
      runs[at(i)] = versions[i];
      runs[at(i) + 1] = words[i];
    }
  }

  /** The position of an entry's run in {@link #runs}. */
  private int at(int i) {
    return 2 * (Long.bitCount(starts << (MIDS - 1 - i)) - 1);
  }

  /** The index up to which the entries are known to equal this one. */
  public int endOfRun(int i) {
    return Long.numberOfTrailingZeros(starts & (-2L << i));
  }

  /** Excludes cached children. */
  Shard copy() {
    Shard copy = new Shard(number);
    copy.starts = starts;
    copy.runs = runs;
    shared = true;
    return copy;
  }

  long heapBytes() {
    return OVERHEAD_BYTES + (long) runs.length * Long.BYTES;
  }

  public int number() {
    return number;
  }

  long firstMid() {
    return (long) number << MIDS_SHIFT;
  }

  public long version(int i) {
    return runs[at(i)];
  }

  public long word(int i) {
    return runs[at(i) + 1];
  }

  public void setVersion(int i, long version) {
    set(i, version, word(i));
  }

  public void setWord(int i, long word) {
    set(i, version(i), word);
  }

  private void set(int i, long version, long word) {
    boolean alone = ((starts >>> i) & 1) != 0 && endOfRun(i) == i + 1;
    if (alone && !shared && !holds(i - 1, version, word) && !holds(i + 1, version, word)) {
      runs[at(i)] = version;
      runs[at(i) + 1] = word;
    } else if (!holds(i, version, word)) {
      long[] versions = new long[MIDS];
      long[] words = new long[MIDS];
      for (int j = 0; j < MIDS; j++) {
        versions[j] = j == i ? version : version(j);
        words[j] = j == i ? word : word(j);
      }
      pack(versions, words);
    }
  }

  private boolean holds(int i, long version, long word) {
    return i >= 0 && i < MIDS && version(i) == version && word(i) == word;
  }

  InteriorPage mid(int i) {
    return mids == null ? null : mids[i];
  }

  void attach(InteriorPage mid) {
    if (mids == null) {
      mids = new InteriorPage[MIDS];
    }
    mids[mid.index] = mid;
    cachedMids++;
  }

  void detach(InteriorPage mid) {
    mids[mid.index] = null;
    if (--cachedMids == 0) {
      mids = null;
    }
  }
}
