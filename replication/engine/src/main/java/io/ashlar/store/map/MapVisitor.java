package io.ashlar.store.map;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static io.ashlar.model.Blocks.EXTENT_SHIFT;

/** Inspects the content of a map's index pages, which lacks the buffered updates. */
public interface MapVisitor {
  /** A block with data, or a lost one. */
  void block(long block, long place, int liveUnits);

  /** The reference to a stored index page. */
  default void page(long word) {}

  /** Traverses a shard with blocking I/O. */
  static void visitNow(VolumeMap map, int shardNumber, MapVisitor visitor) {
    Shard shard = map.shard((long) shardNumber << Shard.MIDS_SHIFT);
    for (int i = 0; i < Shard.MIDS; i++) {
      long firstExtent = VolumeMap.firstExtentOf(shard.firstMid() + i);
      if (NodeWord.isNode(shard.word(i))) {
        visitor.page(shard.word(i));
      }
      if (shard.mid(i) != null || NodeWord.isNode(shard.word(i))) {
        for (int extent = 0; extent < InteriorPage.LEAVES; extent++) {
          visitExtent(map, firstExtent + extent, visitor);
        }
      }
    }
  }

  private static void visitExtent(VolumeMap map, long extent, MapVisitor visitor) {
    map.loadPages(extent);
    if (NodeWord.isNode(map.leafWord(extent))) {
      visitor.page(map.leafWord(extent));
    }
    Leaf leaf = map.leaf(extent);
    for (int i = 0; i < EXTENT_BLOCKS; i++) {
      long block = (extent << EXTENT_SHIFT) + i;
      if (map.storedPlace(block) != Place.NONE) {
        visitor.block(block, map.storedPlace(block), leaf == null ? 0 : leaf.liveUnits(i));
      }
    }
  }
}
