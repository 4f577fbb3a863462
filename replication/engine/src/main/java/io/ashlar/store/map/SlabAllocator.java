package io.ashlar.store.map;

import io.ashlar.budget.NodeBudget;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Off-heap slots of one size. The last page moves into a freed slot, so the slab has no holes and
 * can return memory for other sizes and disks. Loop thread only.
 */
final class SlabAllocator {
  private final NodeBudget node;
  private final int slotBytes;
  private final int slotsInChunk;
  private final List<ByteBuffer> chunks = new ArrayList<>();
  private final List<Node> owners = new ArrayList<>();
  private boolean abandoned;

  SlabAllocator(int slotBytes, NodeBudget node) {
    this.node = node;
    this.slotBytes = slotBytes;
    this.slotsInChunk = NodeBudget.CHUNK_BYTES / slotBytes;
  }

  int slotBytes() {
    return slotBytes;
  }

  /** Points the page at a slot with undefined content. */
  void allocate(Node page) {
    if (owners.size() == chunks.size() * slotsInChunk) {
      chunks.add(source().takeChunk());
    }
    page.moveTo(this, owners.size());
    owners.add(page);
  }

  /** May move another page, so callers must not keep any page's memory across this call. */
  void free(int slot) {
    Node last = owners.removeLast();
    if (slot != owners.size()) {
      memory(slot).put(offset(slot), last.memory, last.base, slotBytes);
      last.moveTo(this, slot);
      owners.set(slot, last);
    }
    if (owners.size() + slotsInChunk / 2 < (chunks.size() - 1) * slotsInChunk) {
      source().returnChunk(chunks.removeLast());
    }
  }

  private NodeBudget source() {
    return abandoned ? NodeBudget.NONE : node;
  }

  void abandon() {
    source().abandonChunks(chunks.size());
    abandoned = true;
  }

  /** The memory that holds the slot, little-endian. */
  ByteBuffer memory(int slot) {
    return chunks.get(slot / slotsInChunk);
  }

  /** Where in {@link #memory} it begins. */
  int offset(int slot) {
    return slot % slotsInChunk * slotBytes;
  }
}
