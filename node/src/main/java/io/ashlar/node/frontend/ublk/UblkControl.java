package io.ashlar.node.frontend.ublk;

import io.ashlar.node.frontend.DeviceSpec;
import io.ashlar.node.frontend.driver.SysfsDisk;
import io.ashlar.sys.CommandRing;
import io.ashlar.sys.DeviceNodes;
import io.ashlar.sys.Errno;
import io.ashlar.sys.SyscallException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Optional;

/** The commands of /dev/ublk-control, with the structs of linux/ublk_cmd.h. All of them block. */
final class UblkControl {
  private static final long USER_RECOVERY = 1 << 3;
  private static final long USER_RECOVERY_REISSUE = 1 << 4;
  private static final long IOCTL_ENCODE = 1 << 6;
  private static final long USER_COPY = 1 << 7;
  static final long RESIZE_FEATURE = 1 << 10;
  static final long REQUIRED_FEATURES =
      USER_RECOVERY | USER_RECOVERY_REISSUE | IOCTL_ENCODE | USER_COPY;

  private static final int GET_DEV_INFO = 0x80207502;
  private static final int ADD_DEV = 0xc0207504;
  private static final int START_DEV = 0xc0207506;
  private static final int SET_PARAMS = 0xc0207508;
  private static final int START_USER_RECOVERY = 0xc0207510;
  private static final int END_USER_RECOVERY = 0xc0207511;
  private static final int GET_FEATURES = 0x80207513;
  private static final int DEL_DEV_ASYNC = 0x80207514;
  private static final int UPDATE_SIZE = 0xc0207515;

  // struct ublksrv_ctrl_dev_info
  private static final int INFO_BYTES = 64;
  private static final int INFO_QUEUES = 0;
  private static final int INFO_DEPTH = 2;
  private static final int INFO_STATE = 4;
  private static final int INFO_BUFFER_BYTES = 8;
  private static final int INFO_INDEX = 12;
  private static final int INFO_FEATURES = 24;
  private static final int INFO_SERVER_DATA = 32;
  private static final int STATE_DEAD = 0;

  // struct ublk_params
  private static final int PARAMS_BYTES = 60;
  private static final int BASIC_AND_DISCARD = 1 | 2;
  private static final int READ_ONLY = 1;
  private static final int VOLATILE_CACHE_AND_FUA = 4 | 8;
  private static final byte BLOCK_SHIFT = 12;
  private static final int DISCARD_SECTORS_MAX = (1 << 30) / SysfsDisk.SECTOR_BYTES;

  private static final int NONE = -1;
  private static final Path SYSFS = Path.of("/sys/class/misc/ublk-control");

  /**
   * A device as the kernel knows it.
   *
   * @param hasDisk it was started, and not stopped
   */
  record Info(long token, int depth, boolean hasDisk) {}

  private UblkControl() {}

  static long features() throws IOException {
    return call(GET_FEATURES, NONE, 0, struct(Long.BYTES)).getLong(0);
  }

  static Optional<Info> info(int index) throws IOException {
    try {
      ByteBuffer info = call(GET_DEV_INFO, index, 0, struct(INFO_BYTES));
      return Optional.of(
          new Info(
              info.getLong(INFO_SERVER_DATA),
              info.getShort(INFO_DEPTH),
              info.getShort(INFO_STATE) != STATE_DEAD));
    } catch (SyscallException failed) {
      if (failed.errno() != Errno.ENODEV) {
        throw failed;
      }
      return Optional.empty();
    }
  }

  /** Adds a device with one queue and returns its index. The kernel ignores unknown features. */
  static int add(long token, int depth) throws IOException {
    ByteBuffer info =
        struct(INFO_BYTES)
            .putShort(INFO_QUEUES, (short) 1)
            .putShort(INFO_DEPTH, (short) depth)
            .putInt(INFO_BUFFER_BYTES, SysfsDisk.REQUEST_BYTES_MAX)
            .putInt(INFO_INDEX, NONE)
            .putLong(INFO_FEATURES, REQUIRED_FEATURES | RESIZE_FEATURE)
            .putLong(INFO_SERVER_DATA, token);
    return call(ADD_DEV, NONE, 0, info).getInt(INFO_INDEX);
  }

  /** Without the volatile cache attribute the kernel would drop flushes. */
  static void setParameters(int index, DeviceSpec spec) throws IOException {
    ByteBuffer params =
        struct(PARAMS_BYTES)
            .putInt(PARAMS_BYTES)
            .putInt(BASIC_AND_DISCARD)
            .putInt(VOLATILE_CACHE_AND_FUA | (spec.readOnly() ? READ_ONLY : 0))
            .put((byte) Integer.numberOfTrailingZeros(spec.sectorBytes())) // logical_bs_shift
            .put(BLOCK_SHIFT) // physical_bs_shift
            .put(BLOCK_SHIFT) // io_opt_shift
            .put(BLOCK_SHIFT) // io_min_shift
            .putInt(SysfsDisk.REQUEST_BYTES_MAX / SysfsDisk.SECTOR_BYTES) // max_sectors
            .putInt(0) // chunk_sectors
            .putLong(spec.sizeBytes() / SysfsDisk.SECTOR_BYTES) // dev_sectors
            .putLong(0) // virt_boundary_mask
            .putInt(0) // discard_alignment
            .putInt(1 << BLOCK_SHIFT) // discard_granularity
            .putInt(DISCARD_SECTORS_MAX) // max_discard_sectors
            .putInt(DISCARD_SECTORS_MAX) // max_write_zeroes_sectors
            .putShort((short) 1); // max_discard_segments
    var _ = call(SET_PARAMS, index, 0, params);
  }

  static void start(int index) throws IOException {
    call(START_DEV, index, ProcessHandle.current().pid());
  }

  static void startRecovery(int index) throws IOException {
    call(START_USER_RECOVERY, index, 0);
  }

  static void endRecovery(int index) throws IOException {
    call(END_USER_RECOVERY, index, ProcessHandle.current().pid());
  }

  static void resize(int index, long sizeBytes) throws IOException {
    call(UPDATE_SIZE, index, sizeBytes / SysfsDisk.SECTOR_BYTES);
  }

  /** Waits for the requests that the server has taken, but not for the disk's last close. */
  static void delete(int index) throws IOException {
    call(DEL_DEV_ASYNC, index, 0);
  }

  private static void call(int command, int index, long value) throws IOException {
    var _ = call(command, index, value, struct(0));
  }

  /** Returns the struct as the kernel has left it. */
  private static ByteBuffer call(int command, int index, long value, ByteBuffer struct)
      throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment onHeap = MemorySegment.ofBuffer(struct.rewind());
      MemorySegment shared = arena.allocate(struct.capacity(), Long.BYTES).copyFrom(onHeap);
      // struct ublksrv_ctrl_cmd: dev_id, queue_id, len, addr, data
      CommandRing.call(
          DeviceNodes.characterDevice(SYSFS),
          command,
          arguments ->
              arguments
                  .putInt(index)
                  .putShort((short) NONE)
                  .putShort((short) struct.capacity())
                  .putLong(shared.address())
                  .putLong(value));
      onHeap.copyFrom(shared);
      return struct;
    }
  }

  private static ByteBuffer struct(int lengthBytes) {
    return ByteBuffer.allocate(lengthBytes).order(ByteOrder.nativeOrder());
  }
}
