package io.ashlar.store.checkpoint;

import io.ashlar.store.map.UpdateRun;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * An {@link UpdateRun} in a checkpoint: its rows, and then a crc32c over the checkpoint's LSN 8,
 * the replica 4, the number 8 and the rows. Each run has its own checksum, so that damage costs
 * only the runs that it touches.
 *
 * @param lengthBytes including the checksum
 * @param highestWrite 0 if it has only moves
 */
public record StoredRun(int replica, long number, int lengthBytes, long highestWrite) {
  static StoredRun of(int replica, UpdateRun run) {
    return new StoredRun(
        replica, run.number(), run.storedBytes() + Integer.BYTES, run.highestWrite());
  }

  /** Appends {@link #lengthBytes} to a little-endian buffer. */
  void encode(UpdateRun run, long lsn, ByteBuffer into) {
    int start = into.position();
    run.encode(into);
    into.putInt(crc(lsn, into.slice(start, into.position() - start)));
  }

  /** Empty if the bytes are damaged, or those of another run or checkpoint. */
  public Optional<UpdateRun> decode(long lsn, ByteBuffer bytes) {
    int rowBytes = lengthBytes - Integer.BYTES;
    ByteBuffer rows = bytes.slice(0, rowBytes).order(ByteOrder.LITTLE_ENDIAN);
    boolean intact =
        bytes.order(ByteOrder.LITTLE_ENDIAN).getInt(rowBytes) == crc(lsn, rows.duplicate());
    return intact ? Optional.of(UpdateRun.decode(number, rows)) : Optional.empty();
  }

  private int crc(long lsn, ByteBuffer rows) {
    CRC32C crc = new CRC32C();
    crc.update(
        ByteBuffer.allocate(20)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putLong(lsn)
            .putInt(replica)
            .putLong(number)
            .flip());
    crc.update(rows);
    return (int) crc.getValue();
  }
}
