package io.ashlar.backup;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.backup.SnapshotSource.Section;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Some blocks of a section, at eight bytes a range. Immutable. */
final class BlockRanges {
  private final int section;

  /** The first and the end block of each range, ascending. */
  private final int[] bounds;

  private BlockRanges(int section, int[] bounds) {
    this.section = section;
    this.bounds = bounds;
  }

  static BlockRanges of(Section section) {
    List<BlockRanges> all = split(section, Integer.MAX_VALUE);
    return all.isEmpty() ? new BlockRanges(section.number(), new int[0]) : all.getFirst();
  }

  /** In address order; only the last part has fewer blocks. */
  static List<BlockRanges> split(Section section, int blocksEach) {
    List<BlockRanges> parts = new ArrayList<>();
    BitSet blocks = section.blocks();
    for (int from = blocks.nextSetBit(0); from >= 0; ) {
      IntStream.Builder bounds = IntStream.builder();
      for (int left = blocksEach; left > 0 && from >= 0; ) {
        int count = Math.min(left, blocks.nextClearBit(from) - from);
        bounds.add(from).add(from + count);
        left -= count;
        from = blocks.nextSetBit(from + count);
      }
      parts.add(new BlockRanges(section.number(), bounds.build().toArray()));
    }
    return parts;
  }

  int section() {
    return section;
  }

  int ranges() {
    return bounds.length / 2;
  }

  /** Of the volume. Requires a block. */
  long firstBlock() {
    return (long) section * Pack.SECTION_BLOCKS + bounds[0];
  }

  /** Identifies these blocks within their section. */
  String digest() {
    ByteBuffer bytes = ByteBuffer.allocate(bounds.length * Integer.BYTES);
    bytes.asIntBuffer().put(bounds);
    return HexFormat.of().formatHex(ObjectNames.sha256(bytes));
  }

  Section expand() {
    BitSet blocks = new BitSet();
    for (int i = 0; i < bounds.length; i += 2) {
      blocks.set(bounds[i], bounds[i + 1]);
    }
    return new Section(section, blocks);
  }

  /** The mask of its blocks in each of the volume's extents. */
  SortedMap<Long, Long> byExtent() {
    SortedMap<Long, Long> masks = new TreeMap<>();
    long base = (long) section * Pack.SECTION_BLOCKS;
    for (int i = 0; i < bounds.length; i += 2) {
      for (int from = bounds[i], count; from < bounds[i + 1]; from += count) {
        count = Math.min(bounds[i + 1] - from, EXTENT_BLOCKS - from % EXTENT_BLOCKS);
        long mask = -1L >>> (EXTENT_BLOCKS - count) << (from % EXTENT_BLOCKS);
        masks.merge((base + from) / EXTENT_BLOCKS, mask, (a, b) -> a | b);
      }
    }
    return masks;
  }
}
