package io.ashlar.node.mount;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the superblock that the internal log of an XFS holds. The format is that of the kernel's
 * xfs_log_format.h, in version 2. Headers are big-endian.
 */
final class XfsLog {
  static final int SECTOR_BYTES = 512;

  private static final int RECORD_MAGIC = 0xfeedbabe;
  private static final int RECORD_BYTES_MAX = 256 << 10;

  /** One header sector saves the first words of so many sectors of its record. */
  private static final int SECTORS_PER_HEADER = 64;

  private static final int OPERATION_HEADER_BYTES = 12;
  private static final int COMMITS = 0x02;
  private static final int CONTINUES = 0x04;
  private static final int WAS_CONTINUED = 0x08;

  /** Reads the log's sectors. */
  interface Sectors {
    /** The buffer is valid until the next call. */
    ByteBuffer read(long sector) throws IOException;
  }

  private record Logged(long lsn, XfsGeometry geometry) {}

  private final Sectors sectors;
  private final long sectorCount;

  // By transaction: the start of a region that continues in the next record, and its superblock.
  private final Map<Integer, ByteBuffer> regions = new HashMap<>();
  private final Map<Integer, Logged> uncommitted = new HashMap<>();
  private Optional<Logged> newest = Optional.empty();

  private XfsLog(Sectors sectors, long sectorCount) {
    this.sectors = sectors;
    this.sectorCount = sectorCount;
  }

  /** The geometry in the last transaction after this sequence number that commits a superblock. */
  static Optional<XfsGeometry> committedGeometry(Sectors sectors, long sectorCount, long afterLsn)
      throws IOException {
    XfsLog log = new XfsLog(sectors, sectorCount);
    // The log is a ring, so it is read from its oldest record on.
    long oldest = log.oldestRecord();
    for (long passed = 0; passed < sectorCount; ) {
      passed += log.readRecord((oldest + passed) % sectorCount);
    }
    return log.newest.filter(it -> it.lsn() > afterLsn).map(Logged::geometry);
  }

  private long oldestRecord() throws IOException {
    long oldest = 0;
    long oldestLsn = Long.MAX_VALUE;
    for (long sector = 0; sector < sectorCount; sector++) {
      ByteBuffer header = sectors.read(sector);
      if (isHeader(header, sector) && header.getLong(16) < oldestLsn) {
        oldest = sector;
        oldestLsn = header.getLong(16);
      }
    }
    return oldest;
  }

  /** The low half of a record's sequence number is its sector. */
  private static boolean isHeader(ByteBuffer header, long sector) {
    return header.getInt(0) == RECORD_MAGIC
        && header.getInt(20) == sector
        && header.getInt(12) > 0
        && header.getInt(12) <= RECORD_BYTES_MAX
        && header.getInt(320) > 0
        && header.getInt(320) <= RECORD_BYTES_MAX;
  }

  /** Returns the sectors to advance by. */
  private int readRecord(long start) throws IOException {
    ByteBuffer header = sectors.read(start);
    if (!isHeader(header, start)) {
      return 1;
    }
    int cycle = header.getInt(4);
    int bytes = header.getInt(12);
    long lsn = header.getLong(16);
    int operations = header.getInt(40);
    int headers = Math.ceilDiv(header.getInt(320), SECTORS_PER_HEADER * SECTOR_BYTES);
    int bodySectors = Math.ceilDiv(bytes, SECTOR_BYTES);
    if (bodySectors > headers * SECTORS_PER_HEADER) {
      return 1;
    }
    // The kernel overwrites the first word of each sector with the cycle, and saves it in a header.
    int[] firstWords = new int[headers * SECTORS_PER_HEADER];
    for (int i = 0; i < headers; i++) {
      sectors
          .read((start + i) % sectorCount)
          .slice(i == 0 ? 44 : 4, SECTORS_PER_HEADER * Integer.BYTES)
          .asIntBuffer()
          .get(firstWords, i * SECTORS_PER_HEADER, SECTORS_PER_HEADER);
    }
    ByteBuffer body = ByteBuffer.allocate(bodySectors * SECTOR_BYTES);
    for (int i = 0; i < bodySectors; i++) {
      long position = start + headers + i;
      ByteBuffer sector = sectors.read(position % sectorCount);
      if (sector.getInt(0) != cycle + position / sectorCount) {
        return 1; // torn, or partly overwritten
      }
      body.put(i * SECTOR_BYTES, sector, 0, SECTOR_BYTES).putInt(i * SECTOR_BYTES, firstWords[i]);
    }
    readOperations(body.limit(bytes), operations, lsn);
    return headers + bodySectors;
  }

  private void readOperations(ByteBuffer body, int operations, long lsn) {
    for (int i = 0; i < operations && body.remaining() >= OPERATION_HEADER_BYTES; i++) {
      int transaction = body.getInt();
      int bytes = body.getInt();
      int flags = body.getInt() >> 16 & 0xff;
      if (bytes < 0 || bytes > body.remaining()) {
        return;
      }
      readRegion(transaction, flags, body.slice(body.position(), bytes), lsn);
      body.position(body.position() + bytes);
      if ((flags & COMMITS) != 0 && uncommitted.containsKey(transaction)) {
        Logged committed = uncommitted.remove(transaction);
        if (newest.isEmpty() || committed.lsn() >= newest.get().lsn()) {
          newest = Optional.of(committed);
        }
      }
    }
  }

  private void readRegion(int transaction, int flags, ByteBuffer piece, long lsn) {
    ByteBuffer begun = regions.remove(transaction);
    ByteBuffer start =
        (flags & WAS_CONTINUED) == 0 ? ByteBuffer.allocate(XfsGeometry.BYTES) : begun;
    if (start == null) {
      return;
    }
    start.put(piece.limit(Math.min(piece.limit(), start.remaining())));
    if (!start.hasRemaining()) {
      XfsGeometry.parse(start).ifPresent(it -> uncommitted.put(transaction, new Logged(lsn, it)));
    } else if ((flags & CONTINUES) != 0) {
      regions.put(transaction, start);
    }
  }
}
