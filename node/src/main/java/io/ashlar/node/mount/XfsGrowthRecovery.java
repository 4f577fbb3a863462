package io.ashlar.node.mount;

import io.ashlar.model.Blocks;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes an {@link XfsGrowth} that a crash or a snapshot has interrupted. It copies the size
 * that the log has committed into the superblock, as the log's replay would, so that an older
 * kernel can replay the allocations in the new space. Child processes do the I/O, because a daemon
 * that waits for its own device cannot be killed.
 */
final class XfsGrowthRecovery {
  private static final Logger log = LoggerFactory.getLogger(XfsGrowthRecovery.class);

  private static final int VERSION_WITH_CHECKSUMS = 5;
  private static final int CHECKSUM_OFFSET = 224;
  private static final int SECTOR_BYTES_MAX = 32 << 10;
  private static final int READ_SECTORS = 8192;

  private final Path device;
  private final Duration limit;
  private ByteBuffer window = ByteBuffer.allocate(0);
  private long windowStart = -1;

  private XfsGrowthRecovery(Path device, Duration limit) {
    this.device = device;
    this.limit = limit;
  }

  /**
   * The file system must not be mounted. False if its log holds no growth; it is then unchanged.
   */
  static boolean complete(Path device, Duration limit) throws IOException {
    Optional<XfsGeometry> grown = new XfsGrowthRecovery(device, limit).complete();
    grown.ifPresent(
        it -> log.warn("event=xfs_growth_completed device={} blocks={}", device, it.blocks()));
    return grown.isPresent();
  }

  private Optional<XfsGeometry> complete() throws IOException {
    ByteBuffer superblock = read(0, SECTOR_BYTES_MAX);
    Optional<XfsGeometry> stored = XfsGeometry.parse(superblock);
    if (stored.isEmpty() || !isIntact(superblock)) {
      return Optional.empty();
    }
    Optional<XfsGeometry> logged = loggedGeometry(superblock, stored.get());
    if (logged.isEmpty() || !logged.get().isGrowthOf(stored.get())) {
      return Optional.empty();
    }
    long grownBytes = logged.get().blocks() * logged.get().blockBytes();
    var _ = read((grownBytes - 1) & -Blocks.BLOCK_BYTES, Blocks.BLOCK_BYTES); // the device has it
    logged.get().writeTo(superblock);
    int checksum = checksum(superblock);
    superblock.order(ByteOrder.LITTLE_ENDIAN).putInt(CHECKSUM_OFFSET, checksum);
    write(superblock);
    return logged;
  }

  /** Limits the buffer to the superblock's sector. */
  private static boolean isIntact(ByteBuffer superblock) {
    int sectorBytes = superblock.getChar(102);
    if ((superblock.getChar(100) & 0xf) != VERSION_WITH_CHECKSUMS
        || sectorBytes < XfsLog.SECTOR_BYTES
        || sectorBytes > SECTOR_BYTES_MAX) {
      return false;
    }
    superblock.limit(sectorBytes);
    return checksum(superblock) == Integer.reverseBytes(superblock.getInt(CHECKSUM_OFFSET));
  }

  private static int checksum(ByteBuffer superblock) {
    ByteBuffer copy = ByteBuffer.allocate(superblock.limit()).put(superblock.duplicate());
    CRC32C checksum = new CRC32C();
    checksum.update(copy.putInt(CHECKSUM_OFFSET, 0).flip());
    return (int) checksum.getValue();
  }

  private Optional<XfsGeometry> loggedGeometry(ByteBuffer superblock, XfsGeometry stored)
      throws IOException {
    long logStart = superblock.getLong(48);
    if (logStart == 0) {
      return Optional.empty(); // an external log
    }
    // A block number is its allocation group, followed by so many bits for the block within it.
    int groupBits = superblock.get(124);
    long firstBlock =
        (logStart >> groupBits) * stored.groupBlocks() + (logStart & ((1L << groupBits) - 1));
    long offset = firstBlock * stored.blockBytes();
    long sectors = (long) superblock.getInt(96) * stored.blockBytes() / XfsLog.SECTOR_BYTES;
    long writtenLsn = superblock.getLong(240);
    return XfsLog.committedGeometry(
        sector -> logSector(offset, sectors, sector), sectors, writtenLsn);
  }

  private ByteBuffer logSector(long logOffset, long logSectors, long sector) throws IOException {
    long first = sector - sector % READ_SECTORS;
    if (windowStart != first) {
      windowStart = first;
      int bytes = (int) Math.min(READ_SECTORS, logSectors - first) * XfsLog.SECTOR_BYTES;
      window = read(logOffset + first * XfsLog.SECTOR_BYTES, bytes);
    }
    return window.slice((int) (sector - first) * XfsLog.SECTOR_BYTES, XfsLog.SECTOR_BYTES);
  }

  /** XFS bypasses the device's page cache, which may therefore be stale. */
  private ByteBuffer read(long offset, int bytes) throws IOException {
    List<String> command =
        List.of(
            "dd",
            "if=" + device,
            "bs=" + bytes,
            "count=1",
            "skip=" + offset,
            "iflag=direct,skip_bytes",
            "status=none");
    ByteArrayOutputStream content = new ByteArrayOutputStream(bytes);
    ChildProcess.Result result =
        ChildProcess.stream(limit, command, output -> output.transferTo(content));
    if (!result.isOk()) {
      throw ChildProcess.failure(command, result);
    }
    if (content.size() != bytes) {
      throw new EOFException(device + " is smaller than its XFS");
    }
    return ByteBuffer.wrap(content.toByteArray());
  }

  /** One request, so that an interruption leaves either superblock. */
  private void write(ByteBuffer start) throws IOException {
    byte[] block = new byte[Math.max(start.limit(), Blocks.BLOCK_BYTES)];
    start.duplicate().clear().get(block);
    Path file = Files.createTempFile("xfs-superblock", "");
    try {
      Files.write(file, block);
      ChildProcess.require(
          limit,
          List.of(
              "dd",
              "if=" + file,
              "of=" + device,
              "bs=" + block.length,
              "count=1",
              "oflag=direct",
              "conv=notrunc,fsync",
              "status=none"));
    } finally {
      Files.delete(file);
    }
  }
}
