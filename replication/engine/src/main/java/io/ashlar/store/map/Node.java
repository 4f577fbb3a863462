package io.ashlar.store.map;

import io.ashlar.model.Address;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A cached index page, with its content in an off-heap slot. Loop thread only.
 *
 * <pre>
 * dirty         differs from the copy that its parent references
 * inCheckpoint  the running checkpoint has yet to write it
 * frozen        its content at the start of that checkpoint, if changed since
 * dead          removed from the cache; only the checkpoint may still need it
 * </pre>
 */
abstract class Node {
  final VolumeMap map;
  private int slotBytes;
  ByteBuffer memory;
  int slot;
  int base;

  /** A pinned page is not evicted. */
  int pins;

  boolean dirty;
  boolean inCheckpoint;
  boolean dead;
  boolean writing;
  byte[] frozen;

  /** Whether anything but the sweep has needed it. A full cache keeps only such pages. */
  boolean used;

  /** Whether it was read from the disk, and has not changed since. */
  boolean missed;

  /** The checkpoint interval in which {@link ReplayCost} has counted it. */
  int countedIn;

  // Links for the LRU and dirty PageLists. Arrays would add half to the heap of a cached page.
  Node usedBefore;
  Node usedAfter;
  Node dirtiedBefore;
  Node dirtiedAfter;

  Node(VolumeMap map) {
    this.map = map;
  }

  /** Points the page at another slot. */
  final void moveTo(SlabAllocator slots, int slotThere) {
    slot = slotThere;
    slotBytes = slots.slotBytes();
    memory = slots.memory(slotThere);
    base = slots.offset(slotThere);
  }

  int slotBytes() {
    return slotBytes;
  }

  abstract boolean isLeaf();

  /** The page's number within its level. */
  abstract long number();

  /** The number combined with the snapshot, as an {@link Address}. */
  final long name() {
    return Address.of(map.snapshot(), number());
  }

  /** The parent's reference to this page; see {@link NodeWord}. */
  abstract long word();

  abstract void setWord(long word);

  abstract List<ColumnCodec.Column> columns();

  /** Writes the compact form at an offset, and returns the offset behind it. */
  int pack(ByteBuffer into, int start) {
    int at = start;
    for (ColumnCodec.Column column : columns()) {
      at = ColumnCodec.pack(column, memory, base, into, at);
    }
    return at;
  }

  /** The inverse of {@link #pack}. */
  int unpack(ByteBuffer from, int start) {
    int at = start;
    for (ColumnCodec.Column column : columns()) {
      at = ColumnCodec.unpack(column, from, at, memory, base);
    }
    return at;
  }

  /** Whether its stored copy is current and no operation uses it. */
  final boolean isEvictable() {
    return pins == 0 && !dirty && !inCheckpoint && !writing;
  }
}
