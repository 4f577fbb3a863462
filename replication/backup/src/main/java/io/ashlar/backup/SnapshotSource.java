package io.ashlar.backup;

import io.ashlar.model.Snapshot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/** The snapshot that is being backed up. Thread-safe. */
public interface SnapshotSource {
  /** Some blocks of a section, numbered from its start. */
  record Section(int number, BitSet blocks) {
    /** A range of the volume, cut at the section boundaries. */
    public static List<Section> covering(long firstBlock, int count) {
      List<Section> parts = new ArrayList<>();
      long end = firstBlock + count;
      for (long from = firstBlock;
          from < end;
          from = parts.getLast().firstBlock() + Pack.SECTION_BLOCKS) {
        Section part = new Section((int) (from / Pack.SECTION_BLOCKS), new BitSet());
        part.blocks.set(
            (int) (from - part.firstBlock()),
            (int) Math.min(end - part.firstBlock(), Pack.SECTION_BLOCKS));
        parts.add(part);
      }
      return parts;
    }

    public long firstBlock() {
      return (long) number * Pack.SECTION_BLOCKS;
    }
  }

  /** Whether it can be compared with this older snapshot. */
  boolean has(Snapshot base);

  /**
   * The first section from this one on with blocks that differ from the base, or, without a base,
   * that hold data. Reads no data.
   */
  Optional<Section> next(int fromSection, Optional<Snapshot> base);

  /** {@linkplain Pack#append Appends} the blocks. Every replica gives the same bytes. */
  void read(Section blocks, ByteBuffer pack);
}
