package io.ashlar.backup;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.backup.SnapshotSource.Section;
import io.ashlar.block.BlockRun;
import io.ashlar.model.BlockSpan;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sorts blocks from disk order into packs: a bucket sort with one region of a scratch file for each
 * pack. The page cache joins the appends. It is only a cache, so after any failure the blocks are
 * read from the source. One thread fills it, and then any may read it.
 */
final class SpillFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SpillFile.class);

  private static final class Bucket {
    private final long offset;
    private final CRC32C checksum = new CRC32C();
    private int bytes;

    Bucket(long offset) {
      this.offset = offset;
    }
  }

  private final ScratchSpace space;

  /** By the first block of the pack. */
  private final NavigableMap<Long, Bucket> buckets = new TreeMap<>();

  private long reservedBytes;
  private ScratchFile file;

  SpillFile(ScratchSpace space) {
    this.space = space;
  }

  /** Makes room for so many of a pack's blocks. False if there is no space. */
  boolean reserve(BlockRanges pack, int blocks) {
    if (!space.reserve(Pack.bytesFor(blocks))) {
      return false;
    }
    buckets.put(pack.firstBlock(), new Bucket(reservedBytes));
    reservedBytes += Pack.bytesFor(blocks);
    return true;
  }

  boolean isEmpty() {
    return file == null;
  }

  /** Takes reserved blocks in the format of a pack, in any order. False if the file has failed. */
  boolean append(ByteBuffer runs) {
    try {
      file = file == null ? space.createFile() : file;
      while (runs.hasRemaining()) {
        int start = runs.position();
        Bucket bucket = buckets.floorEntry(Pack.nextRun(runs).firstBlock()).getValue();
        ByteBuffer run = runs.slice(start, runs.position() - start);
        file.write(bucket.offset + bucket.bytes, run);
        bucket.bytes += run.remaining();
        bucket.checksum.update(run);
      }
      return true;
    } catch (BackupException failed) {
      warn(failed.getMessage());
      return false;
    }
  }

  /**
   * Appends the same bytes as {@link SnapshotSource#read}, so that a later attempt finds the pack.
   *
   * @param spare is overwritten; it must hold a pack
   */
  void read(BlockRanges blocks, SnapshotSource source, ByteBuffer spare, ByteBuffer pack) {
    NavigableMap<Long, BlockRun> spilled = load(buckets.get(blocks.firstBlock()), spare);
    Section missing = new Section(blocks.section(), new BitSet());
    blocks
        .byExtent()
        .forEach((extent, mask) -> {
          for (BlockSpan span : BlockSpan.of(mask)) {
            long first = extent * EXTENT_BLOCKS + span.from();
            List<BlockRun> pieces =
                List.copyOf(spilled.subMap(first, first + span.count()).values());
            if (pieces.stream().mapToInt(BlockRun::count).sum() == span.count()) {
              readMissing(missing, source, pack);
              Pack.appendAsOne(pack, pieces);
            } else {
              int from = (int) (first - missing.firstBlock());
              missing.blocks().set(from, from + span.count());
            }
          }
        });
    readMissing(missing, source, pack);
  }

  private static void readMissing(Section missing, SnapshotSource source, ByteBuffer pack) {
    if (!missing.blocks().isEmpty()) {
      source.read(missing, pack);
      missing.blocks().clear();
    }
  }

  private NavigableMap<Long, BlockRun> load(Bucket bucket, ByteBuffer into) {
    NavigableMap<Long, BlockRun> runs = new TreeMap<>();
    if (bucket != null && bucket.bytes > 0 && readIntact(bucket, into)) {
      while (into.hasRemaining()) {
        BlockRun run = Pack.nextRun(into);
        runs.put(run.firstBlock(), run);
      }
    }
    return runs;
  }

  private boolean readIntact(Bucket bucket, ByteBuffer into) {
    CRC32C checksum = new CRC32C();
    try {
      checksum.update(file.read(bucket.offset, into.clear().limit(bucket.bytes)).duplicate());
    } catch (BackupException failed) {
      warn(failed.getMessage());
      return false;
    }
    if (checksum.getValue() != bucket.checksum.getValue()) {
      warn("the scratch file has a wrong checksum");
      return false;
    }
    return true;
  }

  private static void warn(String reason) {
    LOG.warn("event=backup_scratch_failed reason=\"{}\"", reason);
  }

  @Override
  public void close() {
    try {
      if (file != null) {
        file.close();
      }
    } catch (BackupException failed) {
      warn(failed.getMessage());
    } finally {
      space.release(reservedBytes);
      reservedBytes = 0;
    }
  }
}
