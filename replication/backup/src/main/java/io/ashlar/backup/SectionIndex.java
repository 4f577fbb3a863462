package io.ashlar.backup;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * The content of 1 GiB of a volume. Component names are part of the repository format.
 *
 * @param base the backup that last wrote the section in full
 * @param liveBlocks blocks with data when they were last counted
 * @param packs oldest first; a block is in the last pack that mentions it, or else is zeros
 */
record SectionIndex(String base, int liveBlocks, List<Entry> packs) {
  /** One pack. Not a record, because {@link Documents} requires every component of those. */
  static final class Entry {
    @JsonProperty private final String object;
    @JsonProperty private final int blocks;
    @JsonProperty private long bytes;

    @JsonProperty
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    private int[] extents = {};

    @JsonCreator
    private Entry(@JsonProperty("object") String object, @JsonProperty("blocks") int blocks) {
      this.object = object;
      this.blocks = blocks;
    }

    Entry(String object, int blocks, long bytes) {
      this(object, blocks);
      this.bytes = bytes;
    }

    Entry(String object, int blocks, long bytes, PackExtents extents) {
      this(object, blocks, bytes);
      this.extents = extents.steps();
    }

    /** Unknown if a release up to 0.3.0 wrote or copied the entry. */
    PackExtents extents() {
      return extents == null ? PackExtents.UNKNOWN : new PackExtents(extents);
    }

    String object() {
      return object;
    }

    int blocks() {
      return blocks;
    }

    /** The size of the object; 0 if 0.2.0 wrote the entry. */
    long bytes() {
      return bytes;
    }
  }

  long packedBlocks() {
    return packs.stream().mapToLong(Entry::blocks).sum();
  }
}
