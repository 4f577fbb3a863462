package io.ashlar.block;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Divides huge pages into buffers of one or more slots. The lowest free slots are taken first, so a
 * page that the load does not need is never touched, and takes no memory. One thread at a time.
 */
final class HugeSlots {
  static final int SLOT_BYTES = 128 << 10;

  private static final int SLOTS_PER_PAGE = 16;

  private final List<ByteBuffer> pages;

  /** For each page, a bit for every slot that is leased. */
  private final int[] leased;

  /**
   * @param pages aligned buffers of 2 MiB
   */
  HugeSlots(List<ByteBuffer> pages) {
    this.pages = List.copyOf(pages);
    this.leased = new int[pages.size()];
  }

  /**
   * Returns null if no page has enough adjacent slots free.
   *
   * @param released runs when the payload has been given back
   */
  Payload lease(int lengthBytes, Runnable released) {
    int slots = Math.ceilDiv(lengthBytes, SLOT_BYTES);
    for (int page = 0; page < leased.length; page++) {
      for (int first = 0; first + slots <= SLOTS_PER_PAGE; first++) {
        int bits = ((1 << slots) - 1) << first;
        if ((leased[page] & bits) == 0) {
          return take(page, bits, lengthBytes, released);
        }
      }
    }
    return null;
  }

  private Payload take(int page, int bits, int lengthBytes, Runnable released) {
    leased[page] |= bits;
    return Payload.of(
        pages.get(page).slice(Integer.numberOfTrailingZeros(bits) * SLOT_BYTES, lengthBytes),
        lengthBytes,
        _ -> {
          released.run();
          leased[page] &= ~bits;
        });
  }
}
