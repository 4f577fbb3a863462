package io.ashlar.store.recovery;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.model.Version;
import io.ashlar.store.checkpoint.StoredRun;
import io.ashlar.store.format.CheckpointPiece;
import io.ashlar.store.format.Format;
import io.ashlar.store.map.UpdateBuffer;
import io.ashlar.store.map.UpdateRun;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Optional;

/**
 * Reads a checkpoint's runs into the update buffers, one piece at a time. A damaged run makes its
 * blocks lost, because the leaves would show older ones (I44). Blocks the opening thread.
 */
final class RunLoader {
  private final Disk disk;
  private final PayloadPool pool;
  private final long lsn;
  private final Iterator<CheckpointPiece> pieces;
  private ByteBuffer piece = ByteBuffer.allocate(0);

  /**
   * @param pieces positioned behind those of the record
   */
  RunLoader(Disk disk, PayloadPool pool, long lsn, Iterator<CheckpointPiece> pieces) {
    this.disk = disk;
    this.pool = pool;
    this.lsn = lsn;
    this.pieces = pieces;
  }

  /** Loads the next run. Returns false if it is damaged. */
  boolean load(StoredRun stored, UpdateBuffer into) {
    Optional<UpdateRun> run = stored.decode(lsn, next(stored.lengthBytes()));
    if (run.isPresent()) {
      into.restore(run.get());
    } else if (stored.highestWrite() != Version.NONE) { // a lost move leaves its block in place
      into.loseRun(stored.number(), stored.highestWrite());
    }
    return run.isPresent();
  }

  private ByteBuffer next(int lengthBytes) {
    ByteBuffer bytes = ByteBuffer.allocate(lengthBytes);
    while (bytes.hasRemaining()) {
      if (!piece.hasRemaining()) {
        piece = read(pieces.next());
      }
      int count = Math.min(bytes.remaining(), piece.remaining());
      bytes.put(piece.slice(piece.position(), count));
      piece.position(piece.position() + count);
    }
    return bytes.flip();
  }

  private ByteBuffer read(CheckpointPiece next) {
    ByteBuffer bytes = ByteBuffer.allocate(next.pages() * PAGE_BYTES);
    if (!read(next, 0, next.pages(), bytes)) {
      for (int page = 0; page < next.pages(); page++) {
        read(next, page, 1, bytes); // an unreadable page stays zero, and fails its runs' checksums
      }
    }
    return bytes.limit(next.lengthBytes());
  }

  private boolean read(CheckpointPiece from, int page, int count, ByteBuffer into) {
    Payload pages = pool.lease(count * PAGE_BYTES);
    try {
      disk.readNow((from.pageNumber() + page) << Format.PAGE_SHIFT, pages.view());
      into.put(page * PAGE_BYTES, pages.view(), 0, count * PAGE_BYTES);
      return true;
    } catch (IOException unreadable) {
      return false;
    } finally {
      pages.release();
    }
  }
}
