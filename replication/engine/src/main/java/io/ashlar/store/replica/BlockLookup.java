package io.ashlar.store.replica;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.block.BlockSeal;
import io.ashlar.model.Address;
import io.ashlar.model.Version;
import io.ashlar.store.map.Place;
import io.ashlar.store.map.VolumeMap;
import java.util.Arrays;

/**
 * The result of a block map lookup, without payloads.
 *
 * @param places locations of the DATA blocks, in order
 * @param snapshots whose map held each block; 0 for the volume's
 */
public record BlockLookup(BlockRun run, long[] places, int[] snapshots) {
  /**
   * Looks up blocks in one map, whose index pages must be cached.
   *
   * @param first address of the first block
   */
  public static BlockLookup in(VolumeMap map, long first, int count) {
    Builder found = new Builder(first, count);
    for (int i = 0; i < count; i++) {
      found.take(i, map, Address.block(first) + i);
    }
    return found.build();
  }

  /** Accumulates the result block by block. */
  static final class Builder {
    private final long firstBlock;
    private final BlockKind[] kinds;
    private final long[] versions;
    private final int[] crcs;
    private final long[] places;
    private final int[] snapshots;
    private BlockSeal[] seals;

    Builder(long firstBlock, int count) {
      this.firstBlock = firstBlock;
      this.kinds = new BlockKind[count];
      this.versions = new long[count];
      this.crcs = new int[count];
      this.places = new long[count];
      this.snapshots = new int[count];
    }

    boolean isResolved(int index) {
      return kinds[index] != null;
    }

    boolean isUnmapped(int index) {
      return kinds[index] == BlockKind.UNMAPPED;
    }

    /** Takes the block's entry from this map. */
    void take(int index, VolumeMap map, long block) {
      versions[index] = map.version(block);
      places[index] = map.place(block);
      snapshots[index] = map.snapshot();
      if (places[index] == Place.LOST) {
        kinds[index] = BlockKind.CORRUPT;
      } else if (places[index] != Place.NONE) {
        kinds[index] = BlockKind.DATA;
        crcs[index] = map.crc(block);
        takeSeal(index, map.seal(block));
      } else {
        kinds[index] = versions[index] == Version.NONE ? BlockKind.UNMAPPED : BlockKind.TOMBSTONE;
      }
    }

    private void takeSeal(int index, BlockSeal sealOrNull) {
      if (sealOrNull != null) {
        seals = seals == null ? new BlockSeal[kinds.length] : seals;
        seals[index] = sealOrNull;
      }
    }

    /** The block was unwritten at the time of the snapshot. */
    void unmapped(int index) {
      kinds[index] = BlockKind.UNMAPPED;
    }

    BlockLookup build() {
      BlockRun run = new BlockRun(firstBlock, kinds, versions, crcs, seals, null);
      int count = 0;
      for (int i = 0; i < kinds.length; i++) {
        if (kinds[i] == BlockKind.DATA) {
          places[count++] = places[i];
        }
      }
      return new BlockLookup(run, Arrays.copyOf(places, count), snapshots);
    }
  }
}
