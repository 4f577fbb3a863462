package io.ashlar.node.backup;

import static io.ashlar.model.Blocks.BLOCK_BYTES;

import io.ashlar.backup.BackupException;
import io.ashlar.backup.BlockSource;
import io.ashlar.backup.ScratchFile;
import io.ashlar.backup.VolumeSink;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * A writable view of a backup or snapshot, for the replay of its journal. Written blocks go to a
 * scratch file. Belongs to one thread.
 */
final class Overlay implements AutoCloseable {
  /** 1 GiB, the size of ext4's largest default journal. */
  private static final int BLOCKS_MAX = 1 << 18;

  private final BlockSource source;
  private final ScratchFile file;

  /** By block, its place in the file. Places are never reused. */
  private final Map<Long, Integer> written = new HashMap<>();

  private int places;

  Overlay(BlockSource source, ScratchFile file) {
    this.source = source;
    this.file = file;
  }

  ByteBuffer read(long offset, int bytes) {
    int lead = (int) (offset % BLOCK_BYTES);
    return blocks(offset / BLOCK_BYTES, Math.ceilDiv(lead + bytes, BLOCK_BYTES)).slice(lead, bytes);
  }

  private ByteBuffer blocks(long first, int count) {
    ByteBuffer data = ByteBuffer.allocate(count * BLOCK_BYTES);
    if (!LongStream.range(first, first + count).allMatch(written::containsKey)) {
      source.read(first, count, new Window(first, data));
    }
    for (int i = 0; i < count; i++) {
      Integer place = written.get(first + i);
      if (place != null) {
        file.read((long) place * BLOCK_BYTES, data.slice(i * BLOCK_BYTES, BLOCK_BYTES));
      }
    }
    return data;
  }

  void write(long offset, ByteBuffer data) {
    int bytes;
    for (int at = 0; at < data.remaining(); at += bytes) {
      if (places == BLOCKS_MAX) {
        throw BackupException.permanent(
            "more than 1 GiB was written to the open backup: restore it instead");
      }
      long block = (offset + at) / BLOCK_BYTES;
      int lead = (int) ((offset + at) % BLOCK_BYTES);
      bytes = Math.min(BLOCK_BYTES - lead, data.remaining() - at);
      ByteBuffer content =
          bytes == BLOCK_BYTES ? ByteBuffer.allocate(BLOCK_BYTES) : blocks(block, 1);
      content.put(lead, data, data.position() + at, bytes);
      int place = places++;
      file.write((long) place * BLOCK_BYTES, content);
      written.put(block, place);
    }
  }

  @Override
  public void close() {
    file.close();
  }

  private record Window(long first, ByteBuffer data) implements VolumeSink {
    @Override
    public void write(long firstBlock, ByteBuffer blocks) {
      data.put(
          (int) (firstBlock - first) * BLOCK_BYTES, blocks, blocks.position(), blocks.remaining());
    }

    @Override
    public void zero(long firstBlock, long blocks) {}

    @Override
    public void flush() {}
  }
}
