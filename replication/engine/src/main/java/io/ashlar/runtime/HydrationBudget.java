package io.ashlar.runtime;

import io.ashlar.env.Clock;
import io.ashlar.env.Timers;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * Lets the clones of a pool copy one extent or batch at a time, in turn. After each it pauses for
 * as long as the copy took, so all hydration together leaves half of the disks' time to other I/O.
 * Loop thread only.
 */
final class HydrationBudget {
  private final Clock clock;
  private final Timers timers;
  private final Deque<Consumer<Runnable>> waiting = new ArrayDeque<>();
  private boolean busy;

  HydrationBudget(Clock clock, Timers timers) {
    this.clock = clock;
    this.timers = timers;
  }

  /**
   * @param copy runs its argument when it has ended, whatever the result
   */
  void admit(Consumer<Runnable> copy) {
    waiting.add(copy);
    if (!busy) {
      next();
    }
  }

  private void next() {
    busy = !waiting.isEmpty();
    if (busy) {
      long begun = clock.nanos();
      waiting.poll().accept(() -> timers.after(clock.nanos() - begun, this::next));
    }
  }
}
