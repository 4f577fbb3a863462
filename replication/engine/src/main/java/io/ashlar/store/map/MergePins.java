package io.ashlar.store.map;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Pins the index pages that merging some extents' buffered updates changes: the volume's, and those
 * of the snapshots that receive replaced blocks. Single use; loop thread only.
 */
final class MergePins {
  private final PageLoader loader;
  private final Set<PageKey> leaves = new LinkedHashSet<>();

  MergePins(PageLoader loader, UpdateBuffer buffer, long[] extents) {
    this.loader = loader;
    for (long extent : extents) {
      leaves.add(new PageKey(buffer.volume(), true, extent));
      for (MapUpdate update : buffer.updatesIn(extent)) {
        VolumeMap receiver = update.isMove() ? null : buffer.receiverOf(update.version());
        if (receiver != null) {
          leaves.add(new PageKey(receiver, true, extent));
        }
      }
    }
  }

  /**
   * Pins the cached pages, and returns those to read next. Leaves wait for all interior pages,
   * because those that one sweep has written lie together, and can share a read.
   */
  List<PageKey> pin(Hold hold) {
    Set<PageKey> interiors = new LinkedHashSet<>();
    leaves.forEach(leaf -> interiors.add(leaf.parent()));
    List<PageKey> missing = pin(interiors, hold);
    return missing.isEmpty() ? pin(leaves, hold) : missing;
  }

  private List<PageKey> pin(Set<PageKey> keys, Hold hold) {
    List<PageKey> missing = new ArrayList<>();
    for (PageKey key : keys) {
      Node page = loader.cached(key);
      if (page != null) {
        hold.add(page);
      } else if (NodeWord.isNode(key.word())) {
        missing.add(key);
      }
    }
    return missing;
  }
}
