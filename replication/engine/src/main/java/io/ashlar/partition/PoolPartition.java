package io.ashlar.partition;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Where the store lies on a partitioned disk: between its first and its last MiB. Two markers
 * decide that, and not the GPT, so a torn or wiped table loses nothing. Blocking.
 */
public final class PoolPartition {
  /** In the GPT, and so under /dev/disk/by-partlabel. */
  public static final String NAME = "ashlar-pool";

  /** Before the partition, and after it. */
  public static final int MARGIN_BYTES = 1 << 20;

  private static final int PAGE_BYTES = 4096;
  private static final byte[] MARKER = "ASHLARPT".getBytes(StandardCharsets.US_ASCII);

  /** In the boot code of the protective MBR, and beyond what partitioning tools write. */
  private static final long[] MARKER_OFFSETS = {0, 64 << 10};

  private PoolPartition() {}

  /** The whole device, as opposed to the part that the store sees. */
  public interface Device {
    void read(long offsetBytes, ByteBuffer into) throws IOException;
  }

  /** The same, open for writing. */
  public interface WritableDevice extends Device {
    void write(long offsetBytes, ByteBuffer from) throws IOException;

    void sync() throws IOException;
  }

  /** Whether this disk has the partition. Takes no lock. */
  public static boolean isOn(Path disk) throws IOException {
    try (FileChannel file = FileChannel.open(disk)) {
      return marginOf((offset, into) -> file.read(into, offset), file.size()) > 0;
    }
  }

  /** {@link #MARGIN_BYTES} if the device is partitioned, and otherwise 0. */
  public static int marginOf(Device device, long deviceBytes) throws IOException {
    if (deviceBytes <= 2L * MARGIN_BYTES) {
      return 0;
    }
    int unreadable = 0;
    for (long offset : MARKER_OFFSETS) {
      ByteBuffer page = aligned(PAGE_BYTES);
      try {
        device.read(offset, page.duplicate());
      } catch (IOException failed) {
        if (++unreadable == MARKER_OFFSETS.length) {
          throw failed;
        }
      }
      if (page.limit(MARKER.length).equals(ByteBuffer.wrap(MARKER))) {
        return MARGIN_BYTES;
      }
    }
    return 0;
  }

  /**
   * Discards the content. A crash after the first sync leaves a blank disk or a blank partition.
   */
  public static void create(WritableDevice device, long deviceBytes) throws IOException {
    ByteBuffer zeros = aligned(2 * MARGIN_BYTES);
    device.write(0, zeros.duplicate());
    device.write((deviceBytes & -PAGE_BYTES) - zeros.capacity(), zeros.duplicate());
    device.sync();
    for (long offset : MARKER_OFFSETS) {
      device.write(offset, aligned(PAGE_BYTES).put(0, MARKER));
    }
    device.sync();
  }

  /**
   * Writes the GPT and the markers unless they are intact and fit the size. The backup is durable
   * first, so that other tools find one valid table after a crash.
   *
   * @return whether anything was written
   */
  public static boolean ensureTable(
      WritableDevice device, long deviceBytes, int sectorBytes, long diskId) throws IOException {
    Gpt table = new Gpt(deviceBytes, sectorBytes, MARGIN_BYTES, NAME, diskId);
    ByteBuffer backup = table.backup();
    boolean wrote = ensure(device, deviceBytes - backup.capacity(), backup);
    wrote |= ensure(device, 0, table.primary().put(0, MARKER));
    return ensure(device, MARKER_OFFSETS[1], ByteBuffer.allocate(PAGE_BYTES).put(0, MARKER))
        || wrote;
  }

  private static boolean ensure(WritableDevice device, long offset, ByteBuffer wanted)
      throws IOException {
    ByteBuffer found = aligned(wanted.capacity());
    device.read(offset, found.duplicate());
    if (found.equals(wanted)) {
      return false;
    }
    device.write(offset, found.put(0, wanted, 0, wanted.capacity()));
    device.sync();
    return true;
  }

  private static ByteBuffer aligned(int bytes) {
    return ByteBuffer.allocateDirect(bytes + 2 * PAGE_BYTES)
        .alignedSlice(PAGE_BYTES)
        .slice(0, bytes);
  }
}
