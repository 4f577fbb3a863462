package io.ashlar.backup;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * What a backup adds to one section.
 *
 * @param old the index that they extend; read once
 * @param finished those of them that an earlier attempt has stored, by their first block
 */
record SectionUpload(
    int section,
    Supplier<SectionIndex> old,
    int liveBlocks,
    List<BlockRanges> packs,
    Map<Long, SectionIndex.Entry> finished) {

  List<BlockRanges> unfinished() {
    return packs.stream().filter(it -> !finished.containsKey(it.firstBlock())).toList();
  }
}
