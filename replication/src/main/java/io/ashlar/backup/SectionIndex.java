package io.ashlar.backup;

import java.util.List;

/**
 * The content of 1 GiB of a volume. Component names are part of the repository format.
 *
 * @param base the backup that last wrote the section in full
 * @param liveBlocks blocks with data when they were last counted
 * @param packs oldest first; a block is in the last pack that mentions it, or else is zeros
 */
record SectionIndex(String base, int liveBlocks, List<Entry> packs) {
  record Entry(String object, int blocks) {}

  long packedBlocks() {
    return packs.stream().mapToLong(Entry::blocks).sum();
  }
}
