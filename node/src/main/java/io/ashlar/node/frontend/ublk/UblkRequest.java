package io.ashlar.node.frontend.ublk;

import io.ashlar.block.BlockRequest.Kind;
import io.ashlar.node.frontend.driver.SysfsDisk;
import java.nio.ByteBuffer;
import java.util.Optional;

/** A struct ublksrv_io_desc: 0 operation (u8) and flags, 4 sectors, 8 first sector, 16 unused. */
record UblkRequest(int tag, Kind kind, long offsetBytes, long lengthBytes, boolean fua) {
  static final int BYTES = 24;

  private static final int FUA = 1 << 13;
  private static final long DATA_OFFSET = 0x80000000L;
  private static final int TAG_SHIFT = 25;

  /** Empty for an operation that our devices do not offer. */
  static Optional<UblkRequest> read(ByteBuffer descriptors, int tag) {
    int at = tag * BYTES;
    int flags = descriptors.getInt(at);
    long length = Integer.toUnsignedLong(descriptors.getInt(at + 4)) * SysfsDisk.SECTOR_BYTES;
    long offset = descriptors.getLong(at + 8) * SysfsDisk.SECTOR_BYTES;
    boolean fua = (flags & FUA) != 0;
    return switch (flags & 0xff) {
      case 0 -> Optional.of(new UblkRequest(tag, Kind.READ, offset, length, false));
      case 1 -> Optional.of(new UblkRequest(tag, Kind.WRITE, offset, length, fua));
      case 2 -> Optional.of(new UblkRequest(tag, Kind.FLUSH, 0, 0, false));
      case 3 -> Optional.of(new UblkRequest(tag, Kind.TRIM, offset, length, fua));
      case 5 -> Optional.of(new UblkRequest(tag, Kind.ZERO, offset, length, fua));
      default -> Optional.empty();
    };
  }

  int dataBytes() {
    return kind == Kind.READ || kind == Kind.WRITE ? (int) lengthBytes : 0;
  }

  /** Where the character device has the request's data. */
  long dataPosition() {
    return DATA_OFFSET + ((long) tag << TAG_SHIFT);
  }
}
