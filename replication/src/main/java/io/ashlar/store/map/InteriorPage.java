package io.ashlar.store.map;

/**
 * An interior index page, covering 64 MiB: a version and a leaf reference for each of 256 extents.
 * Invariant: an extent's version is at least that of every block applied in it since it was last
 * dropped. Loop thread only.
 */
final class InteriorPage extends Node {
  static final int LEAVES_SHIFT = 8;
  static final int LEAVES = 1 << LEAVES_SHIFT;
  static final int ENTRY_BYTES = 2 * Long.BYTES;
  static final int SLOT_BYTES = LEAVES * ENTRY_BYTES;

  final Shard shard;
  final int index;
  private final Leaf[] leaves = new Leaf[LEAVES];
  private int cachedLeaves;

  InteriorPage(VolumeMap map, Shard shard, int index, SlabAllocator slots, int slot) {
    super(map, slots, slot);
    this.shard = shard;
    this.index = index;
  }

  long firstExtent() {
    return number() << LEAVES_SHIFT;
  }

  long version(int i) {
    return memory.getLong(base + i * ENTRY_BYTES);
  }

  long word(int i) {
    return memory.getLong(base + i * ENTRY_BYTES + Long.BYTES);
  }

  void setVersion(int i, long version) {
    memory.putLong(base + i * ENTRY_BYTES, version);
  }

  void setWord(int i, long word) {
    memory.putLong(base + i * ENTRY_BYTES + Long.BYTES, word);
  }

  void fill(long version, long word) {
    for (int i = 0; i < LEAVES; i++) {
      setVersion(i, version);
      setWord(i, word);
    }
  }

  /** The leaf if it is in memory, else null. */
  Leaf leaf(int i) {
    return leaves[i];
  }

  void attach(Leaf leaf) {
    leaves[leaf.index] = leaf;
    cachedLeaves++;
  }

  void detach(Leaf leaf) {
    leaves[leaf.index] = null;
    cachedLeaves--;
  }

  /** Data blocks according to the leaf references; exact if no leaf is dirty. */
  int mappedBlocks() {
    int count = 0;
    for (int i = 0; i < LEAVES; i++) {
      count += NodeWord.mappedBlocks(word(i));
    }
    return count;
  }

  /** Data blocks in these extents, including those of leaves that are not yet written. */
  int currentMappedBlocks(int first, int end) {
    int count = 0;
    for (int i = first; i < end; i++) {
      Leaf leaf = leaves[i];
      boolean ahead = leaf != null && (leaf.dirty || leaf.inCheckpoint || leaf.writing);
      count += ahead ? leaf.mappedBlocks() : NodeWord.mappedBlocks(word(i));
    }
    return count;
  }

  long highestVersion() {
    long highest = 0;
    for (int i = 0; i < LEAVES; i++) {
      highest = Math.max(highest, version(i));
    }
    return highest;
  }

  @Override
  boolean isLeaf() {
    return false;
  }

  @Override
  long number() {
    return shard.firstMid() + index;
  }

  @Override
  long word() {
    return shard.word(index);
  }

  @Override
  void setWord(long word) {
    shard.setWord(index, word);
  }

  @Override
  boolean childless() {
    return cachedLeaves == 0;
  }
}
