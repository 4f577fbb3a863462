package io.ashlar.backup;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Works on a few packs in parallel and hands the results back in order. Its buffers are all the
 * memory that a transfer needs; they are off-heap, so that they cause no GC pause on the data loop.
 * Belongs to one thread.
 */
final class PackPipeline implements AutoCloseable {
  private static final int DEPTH = 4;
  private static final int LEVEL = 1;
  static final int PACK_BYTES_MAX = Pack.bytesFor(Pack.BLOCKS_MAX);

  private final Arena arena = Arena.ofShared();
  private final Workers workers = new Workers("backup-io", DEPTH);
  private final Deque<Buffers> free = new ArrayDeque<>();

  /** One pack, before and after compression. */
  record Buffers(ByteBuffer raw, ByteBuffer stored) {
    static Buffers allocate(Arena arena) {
      return new Buffers(
          arena.allocate(PACK_BYTES_MAX).asByteBuffer(),
          arena
              .allocate(Zstd.compressBound(PACK_BYTES_MAX) + ObjectCipher.OVERHEAD_BYTES)
              .asByteBuffer());
    }

    void compress() {
      Zstd.compress(stored.clear(), raw, LEVEL);
      stored.flip();
    }

    void decompress(String key) {
      try {
        Zstd.decompress(raw.clear(), stored);
        raw.flip();
      } catch (ZstdException invalid) {
        throw BackupException.damaged("object %s is corrupt: %s", key, invalid.getMessage());
      }
    }
  }

  /**
   * @param then runs on the caller's thread, in a later call, while the buffers are still valid
   */
  <T> void submit(Function<Buffers, T> work, Consumer<T> then) {
    workers.awaitCapacity();
    Buffers buffers = free.isEmpty() ? Buffers.allocate(arena) : free.pop();
    workers.submit(
        () -> work.apply(buffers),
        result -> {
          then.accept(result);
          free.push(buffers);
        });
  }

  void drain() {
    workers.drain();
  }

  @Override
  public void close() {

    workers.close(); // waits: native code may still be using the buffers
    arena.close();
  }
}
