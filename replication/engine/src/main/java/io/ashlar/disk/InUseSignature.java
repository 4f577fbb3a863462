package io.ashlar.disk;

import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Makes blkid, and with it lsblk, wipefs, mkfs and other storage systems, see a pool device as
 * formatted. libblkid does not know Ashlar's superblock, so the unused page at 8 KiB gets the
 * signature of OCFS version 1: it has a label, and Linux has no driver that would mount or assemble
 * it. No release reads that page of a formatted disk.
 */
final class InUseSignature {
  private static final int OFFSET_BYTES = 8 << 10;
  private static final int PAGE_BYTES = 4096;
  private static final String MAGIC = "OracleCFS";
  private static final int LABEL_AT = 560;
  private static final int LABEL_LENGTH_AT = 624;
  private static final int UUID_AT = 626;

  private InUseSignature() {}

  /**
   * For a formatted disk only: a blank one would look foreign. The store's next sync covers it.
   *
   * @return whether it was missing
   */
  static boolean ensure(Disk disk, PayloadPool pool, long diskId) throws IOException {
    ByteBuffer wanted = encode(diskId);
    Payload page = pool.lease(PAGE_BYTES);
    try {
      disk.readNow(OFFSET_BYTES, page.view());
      boolean missing = !page.view().equals(wanted);
      if (missing) {
        disk.writeNow(OFFSET_BYTES, page.view().put(0, wanted, 0, PAGE_BYTES));
      }
      return missing;
    } finally {
      page.release();
    }
  }

  private static ByteBuffer encode(long diskId) {
    byte[] label = ascii("ashlar-%016x".formatted(diskId));
    return ByteBuffer.allocate(PAGE_BYTES)
        .put(0, ascii(MAGIC))
        .put(LABEL_AT, label)
        .put(LABEL_LENGTH_AT, (byte) label.length)
        .put(UUID_AT, ascii("ASHLARDK"))
        .putLong(UUID_AT + Long.BYTES, diskId);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
