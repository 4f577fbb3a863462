package io.ashlar.node.iscsi;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** A command on its way through the {@link Relay}, with what tgt would get wrong about it. */
final class ScsiCommand {
  static final int MEDIUM_ERROR = 3;
  static final int HARDWARE_ERROR = 4;

  private static final int DATA_PROTECT = 7;
  private static final int SPACE_ALLOCATION_FAILED = 0x2707;
  private static final byte BLOCK_LIMITS_PAGE = (byte) 0xb0;
  private static final int INQUIRY = 0x12;
  private static final int WRITE_6 = 0x0a;
  private static final int WRITE_10 = 0x2a;
  private static final int WRITE_12 = 0xaa;
  private static final int WRITE_16 = 0x8a;
  private static final int UNMAP = 0x42;
  private static final int WRITE_SAME_10 = 0x41;
  private static final int WRITE_SAME_16 = 0x93;
  private static final byte UNASSIGNED = 0x02;

  /** tgt holds a length in 32 bits, and silently truncates a larger one. */
  private static final long BYTES_MAX = 0xffff_ffffL;

  private static final int PARAMETER_BYTES_MAX = 0xffff;

  private final ByteBuffer cdb;
  private final long transferBytes;
  private final ByteArrayOutputStream parameters = new ByteArrayOutputStream();

  ScsiCommand(Pdu command) {
    this.cdb = command.cdb();
    this.transferBytes = command.transferBytes();
  }

  private int opcode() {
    return Byte.toUnsignedInt(cdb.get(0));
  }

  /**
   * @param data what was sent with the command
   */
  boolean isSupported(int sectorBytes, byte[] data) {
    return switch (opcode()) {
      // PERSISTENT RESERVE IN and OUT: tgt forgets reservations in a failover.
      case 0x5e, 0x5f -> false;
      // WRITE AND VERIFY, ORWRITE, and VERIFY with BYTCHK: tgt reads into an unaligned buffer,
      // which
      // direct I/O rejects.
      case 0x2e, 0xae, 0x8e, 0x8b -> false;
      case 0x2f, 0xaf, 0x8f -> (cdb.get(1) & 0x06) == 0;
      // Without the UNMAP bit, tgt would commit each sector by itself until the initiator times
      // out.
      case WRITE_SAME_10, WRITE_SAME_16 ->
          (cdb.get(1) & 0x08) != 0
              && sameSectors() > 0
              && sameSectors() * sectorBytes <= BYTES_MAX
              && writesZeros(sectorBytes, data);
      default -> true;
    };
  }

  /** tgt ignores the pattern. One that follows in another PDU would come too late for a refusal. */
  private boolean writesZeros(int sectorBytes, byte[] pattern) {
    boolean noDataOut = opcode() == WRITE_SAME_16 && (cdb.get(1) & 0x01) != 0;
    return noDataOut
        || (pattern.length >= sectorBytes && Arrays.equals(pattern, new byte[pattern.length]));
  }

  /** Whether the relay may have to correct its response. */
  boolean needsFollowUp() {
    return isDiscard() || isWrite() || asksForBlockLimits();
  }

  private boolean isWrite() {
    return opcode() == WRITE_6
        || opcode() == WRITE_10
        || opcode() == WRITE_12
        || opcode() == WRITE_16;
  }

  private boolean asksForBlockLimits() {
    return opcode() == INQUIRY && (cdb.get(1) & 0x01) != 0 && cdb.get(2) == BLOCK_LIMITS_PAGE;
  }

  /** tgt advertises a maximum length for COMPARE AND WRITE, which it refuses. */
  void correctData(Pdu data) {
    if (asksForBlockLimits() && data.bufferOffset() == 0 && data.data().length > 5) {
      data.data()[5] = 0;
    }
  }

  /**
   * tgt reports every failed write as a medium error. Of a volume that can be read, a write fails
   * only for lack of space, or if it covers a part of a lost block. Hypervisors pause a guest on
   * the former.
   */
  void explainFailedWrite(Pdu response, ExportedDevice device) {
    if (!isWrite() || response.senseKey() != MEDIUM_ERROR) {
      return;
    }
    long start =
        switch (opcode()) {
          case WRITE_6 -> cdb.getInt(0) & 0x1f_ffff;
          case WRITE_16 -> cdb.getLong(2);
          default -> Integer.toUnsignedLong(cdb.getInt(2));
        };
    long sectors =
        switch (opcode()) {
          case WRITE_6 -> cdb.get(4) == 0 ? 256 : Byte.toUnsignedInt(cdb.get(4));
          case WRITE_10 -> Short.toUnsignedInt(cdb.getShort(7));
          case WRITE_12 -> Integer.toUnsignedLong(cdb.getInt(6));
          default -> Integer.toUnsignedLong(cdb.getInt(10));
        };
    if (sectors > 0
        && transferBytes == sectors * device.sectorBytes()
        && device.isReadable(start)
        && device.isReadable(start + sectors - 1)) {
      response.setSense(DATA_PROTECT, SPACE_ALLOCATION_FAILED);
    }
  }

  /**
   * tgt then responds with INVALID COMMAND OPERATION CODE, and keeps the sequence numbers right.
   */
  void refuse() {
    cdb.putLong(0, 0).putLong(8, 0).put(0, UNASSIGNED);
  }

  boolean isDiscard() {
    return opcode() == UNMAP || opcode() == WRITE_SAME_10 || opcode() == WRITE_SAME_16;
  }

  void addData(byte[] data) {
    if (opcode() == UNMAP) {
      parameters.write(data, 0, Math.min(data.length, PARAMETER_BYTES_MAX - parameters.size()));
    }
  }

  /**
   * Completes a discard that tgt has authorized. tgt only punches holes, which O_SYNC does not
   * cover, and which fails on a device without WRITE ZEROES, such as NBD on most kernels.
   */
  void completeDiscard(Pdu response, ExportedDevice device) throws IOException {
    boolean punched = response.isGood();
    if (!punched && response.senseKey() != HARDWARE_ERROR) {
      return;
    }
    boolean done =
        opcode() == UNMAP
            ? unmap(device, punched)
            : (punched || device.zero(sameStart(), sameSectors()));
    if (done && !punched) {
      response.setGood();
    }
    if (response.isGood()) {
      device.flush();
    }
  }

  private boolean unmap(ExportedDevice device, boolean punched) throws IOException {
    long end = device.sizeBytes() / device.sectorBytes();
    ByteBuffer list = ByteBuffer.wrap(parameters.toByteArray());
    for (int at = 8; at + 16 <= list.limit(); at += 16) {
      long start = list.getLong(at);
      long sectors = Integer.toUnsignedLong(list.getInt(at + 8));
      if (sectors == 0 || (punched && sectors * device.sectorBytes() <= BYTES_MAX)) {
        continue;
      }
      if (start < 0 || start > end - sectors || !device.discard(start, sectors)) {
        return false;
      }
    }
    return true;
  }

  private long sameStart() {
    return opcode() == WRITE_SAME_16 ? cdb.getLong(2) : Integer.toUnsignedLong(cdb.getInt(2));
  }

  private long sameSectors() {
    return opcode() == WRITE_SAME_16
        ? Integer.toUnsignedLong(cdb.getInt(10))
        : Short.toUnsignedLong(cdb.getShort(7));
  }
}
