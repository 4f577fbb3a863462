package io.ashlar.store.replica;

import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/**
 * A reorder buffer: operations run in submission order although their index pages load in any
 * order. Loop thread only.
 */
final class OperationSequencer {
  private final ArrayDeque<Slot> queue = new ArrayDeque<>();
  private boolean draining;

  /** An operation's position in the queue. */
  final class Slot {
    private BooleanSupplier action;

    /**
     * Runs the action after all earlier ones, possibly inside the call.
     *
     * @param action returns false to keep its position until this method is called again
     */
    void ready(BooleanSupplier action) {
      this.action = action;
      drain();
    }
  }

  Slot enqueue() {
    Slot slot = new Slot();
    queue.add(slot);
    return slot;
  }

  /** Excludes the operation that is running. */
  int waiting() {
    return queue.size() - (draining ? 1 : 0);
  }

  private void drain() {
    if (draining) {
      return;
    }
    draining = true;
    while (!queue.isEmpty() && queue.peek().action != null) {
      Slot head = queue.peek();
      BooleanSupplier action = head.action;
      head.action = null;
      if (!action.getAsBoolean()) {
        continue; // it has called ready() again, or will
      }
      queue.poll();
    }
    draining = false;
  }
}
