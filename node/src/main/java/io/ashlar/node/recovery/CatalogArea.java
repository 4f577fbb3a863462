package io.ashlar.node.recovery;

import io.ashlar.env.Disk;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Two checksummed slots between a disk's superblocks and its log. They are outside the log, so a
 * full pool can still update them. An update writes both, the newest one last, so a torn write
 * leaves the old or the new content. Blocking; one thread at a time.
 */
final class CatalogArea implements AutoCloseable {
  static final int OFFSET_BYTES = 128 << 10;
  static final int SLOT_BYTES = 448 << 10;
  private static final int HEADER_BYTES = 32;
  static final int BODY_BYTES_MAX = SLOT_BYTES - HEADER_BYTES;

  /** "ASHLARC1". */
  private static final long MAGIC = 0x3143_5241_4c48_5341L;

  private static final int CHECKSUM_AT = 8;
  private static final int LENGTH_AT = 12;
  private static final int DISK_ID_AT = 16;
  private static final int SEQUENCE_AT = 24;

  private final Disk disk;
  private final long diskId;

  /** The slot that the next update overwrites first. */
  private int spareSlot;

  /** How much of a slot may hold old content; an update erases it, as it includes wrapped keys. */
  private int dirtyBytes;

  record Content(long sequence, byte[] body) {}

  /** Takes the disk over. Call {@link #read} before {@link #write}. */
  CatalogArea(Disk disk, long diskId) {
    this.disk = disk;
    this.diskId = diskId;
  }

  /**
   * @throws IOException if no slot is valid and one is unreadable
   */
  Optional<Content> read() throws IOException {
    Optional<Content> newest = Optional.empty();
    Optional<IOException> failure = Optional.empty();
    dirtyBytes = SLOT_BYTES;
    for (int slot = 0; slot < 2; slot++) {
      try (Arena arena = Arena.ofConfined()) {
        ByteBuffer bytes = allocate(arena, SLOT_BYTES);
        disk.readNow(offset(slot), bytes.duplicate());
        long best = newest.map(Content::sequence).orElse(-1L);
        Optional<Content> newer = parse(bytes).filter(it -> it.sequence() > best);
        if (newer.isPresent()) {
          newest = newer;
          spareSlot = 1 - slot;
        }
      } catch (IOException unreadable) {
        failure = Optional.of(unreadable);
      }
    }
    if (newest.isEmpty() && failure.isPresent()) {
      throw failure.get();
    }
    return newest;
  }

  private Optional<Content> parse(ByteBuffer slot) {
    int length = slot.getInt(LENGTH_AT);
    if (slot.getLong(0) != MAGIC
        || slot.getLong(DISK_ID_AT) != diskId
        || length < 0
        || length > BODY_BYTES_MAX
        || slot.getInt(CHECKSUM_AT) != checksum(slot, length)) {
      return Optional.empty();
    }
    byte[] body = new byte[length];
    slot.get(HEADER_BYTES, body);
    return Optional.of(new Content(slot.getLong(SEQUENCE_AT), body));
  }

  void write(Content content) throws IOException {
    int length = content.body().length;
    int usedBytes = Math.ceilDiv(HEADER_BYTES + length, disk.alignment()) * disk.alignment();
    dirtyBytes = Math.max(dirtyBytes, usedBytes);
    try (Arena arena = Arena.ofConfined()) {
      ByteBuffer slot = allocate(arena, dirtyBytes);
      slot.putLong(0, MAGIC).putInt(LENGTH_AT, length).putLong(DISK_ID_AT, diskId);
      slot.putLong(SEQUENCE_AT, content.sequence()).put(HEADER_BYTES, content.body());
      slot.putInt(CHECKSUM_AT, checksum(slot, length));
      for (int copy = 0; copy < 2; copy++) {
        disk.writeNow(offset(spareSlot), slot.duplicate());
        disk.syncNow();
        spareSlot = 1 - spareSlot;
      }
    }
    dirtyBytes = usedBytes;
  }

  private ByteBuffer allocate(Arena arena, int bytes) {
    return arena.allocate(bytes, disk.alignment()).asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
  }

  private static long offset(int slot) {
    return OFFSET_BYTES + (long) slot * SLOT_BYTES;
  }

  private static int checksum(ByteBuffer slot, int bodyBytes) {
    CRC32C crc = new CRC32C();
    crc.update(slot.slice(LENGTH_AT, HEADER_BYTES - LENGTH_AT + bodyBytes));
    return (int) crc.getValue();
  }

  @Override
  public void close() {
    disk.close();
  }
}
