package io.ashlar.disk;

import io.ashlar.partition.PoolPartition;
import io.ashlar.sys.FileDescriptorIo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** All of a {@link FileDisk}'s file or device, including what lies around its partition. */
record RawDevice(int fd, Path path) implements PoolPartition.WritableDevice {
  @Override
  public void read(long offsetBytes, ByteBuffer into) throws IOException {
    require("read", FileDescriptorIo.read(fd, into, offsetBytes));
  }

  @Override
  public void write(long offsetBytes, ByteBuffer from) throws IOException {
    require("write", FileDescriptorIo.write(fd, from, offsetBytes));
  }

  @Override
  public void sync() throws IOException {
    require("sync", FileDescriptorIo.fdatasync(fd));
  }

  /** See {@link PoolPartition#ensureTable}. For a block device only. */
  boolean ensureTable(long diskId) throws IOException {
    return PoolPartition.ensureTable(
        this,
        FileDescriptorIo.deviceSize(fd, path.toString()),
        FileDescriptorIo.sectorSize(fd, path.toString()),
        diskId);
  }

  private void require(String call, int errno) throws IOException {
    if (errno != 0) {
      throw new IOException(call + " " + path + ": errno " + errno);
    }
  }
}
