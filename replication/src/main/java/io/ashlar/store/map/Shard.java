package io.ashlar.store.map;

/**
 * The root of 4 GiB of a block map: the highest version and the reference of 64 interior pages.
 * Always in memory, and stored in every checkpoint. Copies are copy-on-write, since most snapshot
 * roots never change. Loop thread only.
 */
public final class Shard {
  static final int MIDS_SHIFT = 6;
  public static final int MIDS = 1 << MIDS_SHIFT;

  /** Blocks of a shard, as a power of two. */
  static final int BLOCKS_SHIFT =
      io.ashlar.model.Blocks.EXTENT_SHIFT + InteriorPage.LEAVES_SHIFT + MIDS_SHIFT;

  private final int number;
  private long[] versions;
  private long[] words;
  private boolean shared;

  /** Cached children, allocated lazily. */
  private InteriorPage[] mids;

  public Shard(int number) {
    this(number, new long[MIDS], new long[MIDS]);
  }

  private Shard(int number, long[] versions, long[] words) {
    this.number = number;
    this.versions = versions;
    this.words = words;
  }

  /** Excludes cached children. */
  Shard copy() {
    Shard copy = new Shard(number, versions, words);
    copy.shared = true;
    shared = true;
    return copy;
  }

  private void copyIfShared() {
    if (shared) {
      versions = versions.clone();
      words = words.clone();
      shared = false;
    }
  }

  public int number() {
    return number;
  }

  long firstMid() {
    return (long) number << MIDS_SHIFT;
  }

  public long version(int i) {
    return versions[i];
  }

  public long word(int i) {
    return words[i];
  }

  public void setVersion(int i, long version) {
    copyIfShared();
    versions[i] = version;
  }

  public void setWord(int i, long word) {
    copyIfShared();
    words[i] = word;
  }

  InteriorPage mid(int i) {
    return mids == null ? null : mids[i];
  }

  void attach(InteriorPage mid) {
    if (mids == null) {
      mids = new InteriorPage[MIDS];
    }
    mids[mid.index] = mid;
  }

  void detach(InteriorPage mid) {
    mids[mid.index] = null;
  }
}
