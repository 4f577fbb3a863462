package io.ashlar.node.adoption;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Recognizes what the unwritten blocks of an encrypted cloud disk read as. Encrypted data without a
 * header looks the same, so a match never suffices to format a disk. Blocking.
 */
final class RandomFill {
  /** The areas that have the signatures of file systems, partition tables and volume managers. */
  private static final int HEAD_BYTES = 1 << 20;

  private static final int TAIL_BYTES = 256 << 10;
  private static final int SECTOR_BYTES = 512;

  /** A random sector has 221 different values, with a standard deviation below 5. */
  private static final int VALUES_MIN = 176;

  /** Each value occurs twice on average. Headers are padded, and so exceed this by far. */
  private static final int OCCURRENCES_MAX = 24;

  private RandomFill() {}

  /** Some sectors may be zero, as after an interrupted format. False for a blank device. */
  static boolean covers(Path device) throws IOException {
    try (FileChannel channel = FileChannel.open(device)) {
      long size = channel.size() & -SECTOR_BYTES;
      if (size < HEAD_BYTES) {
        return false;
      }
      byte[] head = read(channel, 0, HEAD_BYTES);
      byte[] tail = read(channel, size - TAIL_BYTES, TAIL_BYTES);
      return isRandomOrZero(head) && isRandomOrZero(tail) && !(isZero(head) && isZero(tail));
    }
  }

  private static boolean isZero(byte[] bytes) {
    return Arrays.equals(bytes, new byte[bytes.length]);
  }

  private static byte[] read(FileChannel channel, long offset, int length) throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate(length);
    while (buffer.hasRemaining()) {
      if (channel.read(buffer, offset + buffer.position()) < 0) {
        throw new EOFException("the device ends before offset " + (offset + length));
      }
    }
    return buffer.array();
  }

  static boolean isRandomOrZero(byte[] sectors) {
    for (int start = 0; start < sectors.length; start += SECTOR_BYTES) {
      int[] counts = new int[256];
      int values = 0;
      int most = 0;
      for (int i = start; i < start + SECTOR_BYTES; i++) {
        int count = ++counts[sectors[i] & 0xff];
        values += count == 1 ? 1 : 0;
        most = Math.max(most, count);
      }
      if (counts[0] < SECTOR_BYTES && (values < VALUES_MIN || most > OCCURRENCES_MAX)) {
        return false;
      }
    }
    return true;
  }
}
