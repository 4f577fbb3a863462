package io.ashlar.store.cache;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.env.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * A copy-on-write overlay in memory, which lets recovery run without modifying the disk. Blocking
 * calls only; single-threaded.
 */
public final class OverlayDisk implements Disk {
  private final Disk below;
  private final Map<Long, byte[]> written = new HashMap<>();

  /** The caller keeps ownership of the underlying disk. */
  public OverlayDisk(Disk below) {
    this.below = below;
  }

  @Override
  public long sizeBytes() {
    return below.sizeBytes();
  }

  @Override
  public int alignment() {
    return below.alignment();
  }

  @Override
  public void readNow(long offsetBytes, ByteBuffer into) throws IOException {
    int start = into.position();
    int length = into.remaining();
    below.readNow(offsetBytes, into.duplicate());
    for (int at = 0; at < length; at += PAGE_BYTES) {
      byte[] page = written.get(offsetBytes + at);
      if (page != null) {
        into.put(start + at, page);
      }
    }
  }

  @Override
  public void writeNow(long offsetBytes, ByteBuffer from) {
    for (int at = 0; at < from.remaining(); at += PAGE_BYTES) {
      byte[] page = new byte[PAGE_BYTES];
      from.get(from.position() + at, page);
      written.put(offsetBytes + at, page);
    }
  }

  @Override
  public void syncNow() {}

  @Override
  public void read(long offsetBytes, ByteBuffer into, Callback done) {
    throw new UnsupportedOperationException("Inspection supports only blocking I/O");
  }

  @Override
  public void write(long offsetBytes, ByteBuffer from, Callback done) {
    throw new UnsupportedOperationException("Inspection supports only blocking I/O");
  }

  @Override
  public void sync(Callback done) {
    throw new UnsupportedOperationException("Inspection supports only blocking I/O");
  }

  @Override
  public void discard(long offsetBytes, long lengthBytes) {}

  @Override
  public void close() {}
}
