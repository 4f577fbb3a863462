package io.ashlar.env;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A data disk: a raw device, or a preallocated file opened with O_DIRECT.
 *
 * <p>Offsets, lengths and buffer addresses are multiples of {@link #alignment()}. The asynchronous
 * calls are made and completed on the loop thread, never inside the call; the buffer belongs to the
 * disk until completion. Several may be in flight and complete in any order. Short transfers and
 * EINTR are handled inside. Unless it was a {@link #writeSynced}, a write survives power loss only
 * after a {@link #sync} that began after the write completed; until then each sector may be old,
 * new or torn.
 */
public interface Disk extends AutoCloseable {
  /** Outcome of an operation; 0 is success, else an errno of open(2), pread(2) or fdatasync(2). */
  interface Callback {
    void done(int errno);
  }

  /** Of errno(3). */
  int EIO = 5;

  /** The device does not have the operation. */
  int EOPNOTSUPP = 95;

  /** The usable size. It may grow while the disk is open. */
  long sizeBytes();

  int alignment();

  void read(long offsetBytes, ByteBuffer into, Callback done);

  void write(long offsetBytes, ByteBuffer from, Callback done);

  /** Whether a {@link #writeVectored} of this buffer is possible, and cheaper than copying it. */
  default boolean writesInPlace(ByteBuffer buffer) {
    return false;
  }

  /** One write of the parts in order, if the disk {@link #writesInPlace}. */
  default void writeVectored(long offsetBytes, ByteBuffer[] parts, Callback done) {
    throw new UnsupportedOperationException("This disk takes no vectored writes");
  }

  /** The bytes that remain in all the parts. */
  static int lengthOf(ByteBuffer[] parts) {
    int bytes = 0;
    for (ByteBuffer part : parts) {
      bytes += part.remaining();
    }
    return bytes;
  }

  /**
   * A write that survives power loss once it is completed, as with O_DSYNC of open(2). Others that
   * were completed before may be lost nevertheless, until a {@link #sync}.
   */
  default void writeSynced(long offsetBytes, ByteBuffer from, Callback done) {
    write(
        offsetBytes,
        from,
        errno -> {
          if (errno == 0) {
            sync(done);
          } else {
            done.done(errno);
          }
        });
  }

  /**
   * fdatasync(2). A failure is final for this disk: nothing is retried as if it had not happened.
   */
  void sync(Callback done);

  /** A hint that a {@link #sync} follows the running one, so that a cache can start its writes. */
  default void expectSync() {}

  /** How many operations needed a thread, because the kernel would not queue them. */
  default long threadTransfers() {
    return 0;
  }

  /** Blocking forms for opening a disk, before anything is served from it. */
  void readNow(long offsetBytes, ByteBuffer into) throws IOException;

  /** Reads that are under way. */
  interface Reading {
    /** Waits for them; the outcome of each, as in {@link Callback}. */
    int[] await();
  }

  /** Begins several reads, at once as far as the disk can, for opening it. */
  default Reading beginNow(long[] offsetsBytes, ByteBuffer[] into) {
    int[] outcomes = new int[into.length];
    for (int i = 0; i < into.length; i++) {
      try {
        readNow(offsetsBytes[i], into[i]);
      } catch (IOException unreadable) {
        outcomes[i] = EIO;
      }
    }
    return () -> outcomes;
  }

  void writeNow(long offsetBytes, ByteBuffer from) throws IOException;

  void syncNow() throws IOException;

  /**
   * Tells the device that a range is not needed any more; best effort (fallocate punch hole,
   * BLKDISCARD). It has no completion, so the range is never safe to write again.
   */
  void discard(long offsetBytes, long lengthBytes);

  /**
   * Discards a range, if {@link #canDiscard}. Its content is then undefined, also after an error. A
   * write to it before the completion may be lost.
   */
  default void discard(long offsetBytes, long lengthBytes, Callback done) {
    throw new UnsupportedOperationException("This disk takes no discards");
  }

  /** Whether discards are enabled. The device may still refuse them. */
  default boolean canDiscard() {
    return false;
  }

  /** Present for a file, whose first writes cost more than later ones. */
  default Optional<UnwrittenSpace> unwrittenSpace() {
    return Optional.empty();
  }

  @Override
  void close();
}
