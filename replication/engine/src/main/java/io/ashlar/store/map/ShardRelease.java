package io.ashlar.store.map;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

/**
 * Releases the blocks and index pages under one root of a deleted map. Stored subtrees are
 * reclaimed later.
 */
record ShardRelease(VolumeMap map, MapCache cache) {
  void release(Shard shard) {
    for (int i = 0; i < Shard.MIDS; i++) {
      InteriorPage mid = shard.mid(i);
      if (mid == null || cache.tryEvict(mid)) {
        map.reclaimSubtree(false, shard.firstMid() + i, shard.word(i));
      } else {
        release(mid);
      }
    }
  }

  private void release(InteriorPage mid) {
    for (int i = 0; i < InteriorPage.LEAVES; i++) {
      Leaf leaf = mid.leaf(i);
      if (leaf == null) {
        map.reclaimSubtree(true, mid.firstExtent() + i, mid.word(i));
      } else {
        for (int block = 0; block < EXTENT_BLOCKS; block++) {
          map.releaseBlock(leaf, block, false);
        }
        remove(leaf);
      }
    }
    remove(mid);
  }

  private void remove(Node node) {
    if (NodeWord.isNode(node.word())) {
      cache.store().nodeLive(node.word(), -1);
    }
    cache.remove(node);
  }
}
