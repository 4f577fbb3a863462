package io.ashlar.node.frontend.nbd;

import io.ashlar.node.frontend.MemoryBudget;
import io.ashlar.node.frontend.queue.Backpressure;

/**
 * The memory of an {@link NbdServer}'s clients. They get no minimum beyond the reserve, because one
 * request can have 32 MiB. Loop thread only.
 */
record ClientBudget(MemoryBudget all) implements Backpressure {
  @Override
  public boolean admits(long heldBytes) {
    if (heldBytes == 0) {
      return all.hasReserve();
    }
    return heldBytes < Nbd.PAYLOAD_BYTES_MAX && all.hasRoom();
  }

  @Override
  public void take(long bytes) {
    all.take(bytes);
  }

  @Override
  public void giveBack(long bytes) {
    all.giveBack(bytes);
  }
}
