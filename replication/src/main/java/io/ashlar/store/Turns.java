package io.ashlar.store;

import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/**
 * A reorder buffer: operations run in submission order although their index pages load in any
 * order. Loop thread only.
 */
final class Turns {
  private final ArrayDeque<Turn> queue = new ArrayDeque<>();
  private boolean acting;

  /** An operation's position in the queue. */
  final class Turn {
    private BooleanSupplier action;

    /**
     * Runs the action after all earlier ones, possibly inside the call.
     *
     * @param action returns false to keep its position until this method is called again
     */
    void ready(BooleanSupplier action) {
      this.action = action;
      act();
    }
  }

  Turn take() {
    Turn turn = new Turn();
    queue.add(turn);
    return turn;
  }

  private void act() {
    if (acting) {
      return;
    }
    acting = true;
    while (!queue.isEmpty() && queue.peek().action != null) {
      Turn head = queue.peek();
      BooleanSupplier action = head.action;
      head.action = null;
      if (!action.getAsBoolean()) {
        continue; // it has called ready() again, or will
      }
      queue.poll();
    }
    acting = false;
  }
}
