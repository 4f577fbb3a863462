package io.ashlar.store.map;

import io.ashlar.block.BlockSeal;
import io.ashlar.model.Blocks;
import io.ashlar.store.MappedBlock;

/**
 * A change of a block map that waits in the {@link UpdateBuffer}.
 *
 * @param seal null for a raw block, and for every move
 */
public record MapUpdate(
    Kind kind, long block, long version, long place, int crc, int storedBytes, BlockSeal seal) {
  /** The codes are stored on disk. */
  public enum Kind {
    /** A write that is known to replace data. */
    OVERWRITE(0),
    /** A write that may add a block, and counts as one until it is merged. */
    ADDITION(1),
    /** A copy by garbage collection, for whichever map holds this version of the block. */
    MOVE(2);

    final int code;

    Kind(int code) {
      this.code = code;
    }
  }

  static MapUpdate of(Kind kind, MappedBlock entry, long place) {
    return new MapUpdate(
        kind,
        entry.block(),
        entry.version(),
        place,
        entry.crc(),
        BlockSeal.lengthOf(entry.seal()),
        kind == Kind.MOVE ? null : entry.seal());
  }

  boolean isMove() {
    return kind == Kind.MOVE;
  }

  long extent() {
    return block >>> Blocks.EXTENT_SHIFT;
  }

  int liveUnits() {
    return Place.liveUnits(storedBytes);
  }
}
