package io.ashlar.sys;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Buffers on transparent huge pages. They are physically contiguous, so a direct transfer pins one
 * page and gives the device a few segments, instead of one for every 4 KiB. Any thread.
 */
public final class HugePages {
  public static final int BYTES = 2 << 20;

  private static final int PROT_READ_WRITE = 3;
  private static final int MAP_PRIVATE_ANONYMOUS = 0x22;
  private static final int MADV_HUGEPAGE = 14;

  private HugePages() {}

  /**
   * Maps buffers of {@link #BYTES} each, until all are unreachable. They take memory from their
   * first use, in ordinary pages if the kernel has no huge one. Empty if the mapping fails.
   */
  @SuppressWarnings("restricted") // mmap returns a bare address
  public static List<ByteBuffer> map(int count) {
    long mappedBytes = (count + 1L) * BYTES;
    long address = LibC.mmap(0, mappedBytes, PROT_READ_WRITE, MAP_PRIVATE_ANONYMOUS, -1, 0);
    if (address == -1) {
      return List.of();
    }
    var _ = LibC.madvise(address, mappedBytes, MADV_HUGEPAGE);
    MemorySegment memory =
        MemorySegment.ofAddress(address)
            .reinterpret(mappedBytes, Arena.ofAuto(), _ -> LibC.munmap(address, mappedBytes));
    long first = Math.floorMod(-address, BYTES);
    return IntStream.range(0, count)
        .mapToObj(i -> memory.asSlice(first + (long) i * BYTES, BYTES).asByteBuffer())
        .toList();
  }
}
