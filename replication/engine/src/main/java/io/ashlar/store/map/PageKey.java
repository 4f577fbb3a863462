package io.ashlar.store.map;

/** Identifies an index page by its map, its level and its number within the level. */
record PageKey(VolumeMap map, boolean leaf, long number) {
  /** The first extent that the page covers. */
  long extent() {
    return leaf ? number : VolumeMap.firstExtentOf(number);
  }

  /** The interior page of a leaf. */
  PageKey parent() {
    return new PageKey(map, false, VolumeMap.midOf(number));
  }

  /** The parent's reference to the page. A leaf's stored interior page must be cached. */
  long word() {
    return leaf ? map.leafWord(number) : map.midWord(extent());
  }

  /** The page if it is expanded, otherwise null. */
  Node page() {
    return leaf ? map.leaf(number) : map.mid(extent());
  }
}
