package io.ashlar.sys;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Optional;

/**
 * Reads a file's extent map with FS_IOC_FIEMAP. Unlike SEEK_HOLE, that tells allocated space from
 * holes, and takes a bounded time in a file of any size.
 */
public final class FileExtents {
  /** _IOWR('f', 11, struct fiemap) of linux/fs.h. The layouts are those of linux/fiemap.h. */
  private static final long FS_IOC_FIEMAP = 0xc020660bL;

  private static final int FM_START = 0;
  private static final int FM_LENGTH = 8;
  private static final int FM_MAPPED_EXTENTS = 20;
  private static final int FM_EXTENT_COUNT = 24;
  private static final int HEADER_BYTES = 32;

  private static final int FE_LOGICAL = 0;
  private static final int FE_LENGTH = 16;
  private static final int FE_FLAGS = 40;
  private static final int EXTENT_BYTES = 56;

  private static final int FIEMAP_EXTENT_UNWRITTEN = 0x800;
  private static final int EXTENTS_PER_CALL = 64;

  public record Extent(long offsetBytes, long lengthBytes) {}

  private FileExtents() {}

  /**
   * The first aligned part of the range that is allocated but unwritten. Empty if there is none, or
   * the file system does not tell. Blocking.
   */
  public static Optional<Extent> firstUnwritten(int fd, Extent within, int alignmentBytes) {
    long end = within.offsetBytes() + within.lengthBytes();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment map = arena.allocate(HEADER_BYTES + EXTENTS_PER_CALL * EXTENT_BYTES, 8);
      long at = within.offsetBytes();
      int count = EXTENTS_PER_CALL;
      while (count == EXTENTS_PER_CALL && at < end) {
        count = read(fd, map, at, end);
        for (long i = 0; i < count; i++) {
          MemorySegment extent = map.asSlice(HEADER_BYTES + i * EXTENT_BYTES);
          long start = extent.get(ValueLayout.JAVA_LONG, FE_LOGICAL);
          long from = Math.ceilDiv(Math.max(at, start), alignmentBytes) * alignmentBytes;
          at = Math.min(end, start + extent.get(ValueLayout.JAVA_LONG, FE_LENGTH));
          long to = at / alignmentBytes * alignmentBytes;
          int flags = extent.get(ValueLayout.JAVA_INT, FE_FLAGS);
          if ((flags & FIEMAP_EXTENT_UNWRITTEN) != 0 && from < to) {
            return Optional.of(new Extent(from, to - from));
          }
        }
      }
      return Optional.empty();
    }
  }

  /** Returns the number of extents in {@code map}; 0 after an error. */
  private static int read(int fd, MemorySegment map, long from, long to) {
    map.fill((byte) 0);
    map.set(ValueLayout.JAVA_LONG, FM_START, from);
    map.set(ValueLayout.JAVA_LONG, FM_LENGTH, to - from);
    map.set(ValueLayout.JAVA_INT, FM_EXTENT_COUNT, EXTENTS_PER_CALL);
    boolean succeeded = LibC.ioctl(fd, FS_IOC_FIEMAP, map.address()) == 0;
    return succeeded ? map.get(ValueLayout.JAVA_INT, FM_MAPPED_EXTENTS) : 0;
  }
}
