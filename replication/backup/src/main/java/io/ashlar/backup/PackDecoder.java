package io.ashlar.backup;

import static io.ashlar.model.Blocks.BLOCK_BYTES;

import io.ashlar.block.BlockRun;
import io.ashlar.block.Payload;
import io.ashlar.codec.BlockCipher;
import io.ashlar.codec.BlockDecoder;
import io.ashlar.codec.VolumeKey;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Decrypts and decompresses the runs of packs. Use it on a long-lived thread: the codecs keep
 * native state for each thread.
 */
public final class PackDecoder {
  private final BlockDecoder opener;

  public PackDecoder(Optional<VolumeKey> key) {
    ByteBuffer plain = ByteBuffer.allocate(Pack.RUN_BLOCKS_MAX * BLOCK_BYTES);
    opener =
        new BlockDecoder(
            bytes -> Payload.of(plain, bytes, _ -> {}),
            key.map(it -> new BlockCipher(it, 0)).orElse(null));
  }

  /** Passes the wanted blocks of a run to the sink, joining neighbours. */
  public void decode(BlockRun stored, LongPredicate wanted, VolumeSink sink) {
    BlockRun run = opener.open(stored);
    int end;
    for (int from = 0; from < run.count(); from = end) {
      long block = run.firstBlock() + from;
      end = from + 1;
      if (!wanted.test(block)) {
        continue;
      }
      while (end < run.count()
          && run.kinds()[end] == run.kinds()[from]
          && wanted.test(run.firstBlock() + end)) {
        end++;
      }
      switch (run.kinds()[from]) {
        case DATA ->
            sink.write(
                block, run.payload().view(run.payloadOffset(from), (end - from) * BLOCK_BYTES));
        case UNMAPPED, TOMBSTONE -> sink.zero(block, end - from);
        case CORRUPT ->
            throw BackupException.damaged("block %d fails authentication or decompression", block);
      }
    }
  }
}
