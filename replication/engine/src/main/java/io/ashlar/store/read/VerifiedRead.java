package io.ashlar.store.read;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.block.BlockSeal;
import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.store.segment.Segments;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Reads a run's data blocks into one payload. Invariant: no bytes are returned without a verified
 * checksum. Loop thread only.
 */
public final class VerifiedRead {
  /** Takes ownership of the run's payload; some blocks may be CORRUPT. */
  public interface Done {
    void done(BlockRun run, int corrupt);
  }

  private final PayloadPool pool;
  private final BlockRun run;

  /** Index in the run of each data block. */
  private final int[] indexes;

  private final Done done;
  private final BlockReader reads;

  /**
   * @param savesRequests whether a request costs the disk more than copying the blocks together
   */
  public static VerifiedRead of(
      Disk disk,
      PayloadPool pool,
      Segments segments,
      BlockRun run,
      long[] places,
      boolean savesRequests,
      Done done) {
    return new VerifiedRead(disk, pool, segments, run, places, savesRequests, done);
  }

  private VerifiedRead(
      Disk disk,
      PayloadPool pool,
      Segments segments,
      BlockRun run,
      long[] places,
      boolean savesRequests,
      Done done) {
    this.pool = pool;
    this.run = run;
    this.done = done;
    this.indexes = dataBlocks(run, places.length);
    int[] storedBytes = new int[places.length];
    Arrays.setAll(storedBytes, i -> run.storedBytes(indexes[i]));
    this.reads =
        savesRequests
            ? BlockReader.acrossHeaders(disk, pool, segments, places, storedBytes, this::verify)
            : new BlockReader(disk, pool, segments, places, storedBytes, this::verify);
  }

  private static int[] dataBlocks(BlockRun run, int count) {
    int[] indexes = new int[count];
    int next = 0;
    for (int i = 0; i < run.count(); i++) {
      if (run.kinds()[i] == BlockKind.DATA) {
        indexes[next++] = i;
      }
    }
    return indexes;
  }

  public void start() {
    reads.start();
  }

  /** Blocks that fail are marked and their bytes left out. */
  private void verify() {
    int corrupt = 0;
    for (int i = 0; i < indexes.length; i++) {
      int index = indexes[i];
      if (!reads.intact(i, run.crcs()[index])) {
        run.kinds()[index] = BlockKind.CORRUPT;
        corrupt++;
      }
    }
    BlockSeal[] seals = run.seals();
    Payload bytes = corrupt == 0 && seals == null && !reads.hasGaps() ? reads.bytes() : pack();
    done.done(
        new BlockRun(run.firstBlock(), run.kinds(), run.versions(), run.crcs(), seals, bytes),
        corrupt);
  }

  /** Concatenates the payloads of the intact blocks. */
  private Payload pack() {
    Payload from = reads.bytes();
    int length = run.payloadOffset(run.count());
    Payload packed = length == 0 ? null : pool.lease(length);
    if (packed != null) {
      ByteBuffer into = packed.view();
      for (int i = 0; i < indexes.length; i++) {
        if (run.kinds()[indexes[i]] == BlockKind.DATA) {
          into.put(from.view(reads.at(i), run.storedBytes(indexes[i])));
        }
      }
    }
    from.release();
    return packed;
  }
}
