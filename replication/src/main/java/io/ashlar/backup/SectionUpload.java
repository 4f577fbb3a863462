package io.ashlar.backup;

import java.util.List;
import java.util.function.Supplier;

/**
 * What a backup adds to one section.
 *
 * @param old the index that it extends; an empty one if it rewrites the section
 * @param packs the blocks of each new pack
 */
record SectionUpload(
    int section, Supplier<SectionIndex> old, int liveBlocks, List<BlockRanges> packs) {}
