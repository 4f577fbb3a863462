package io.ashlar.node.pool;

import io.ashlar.env.Timers;
import java.util.ArrayList;
import java.util.List;

/**
 * Defers loop timers until all disks are open, because their buffers belong to the opening thread
 * until then.
 */
final class DeferredTimers implements Timers {
  private record Task(long delayNanos, Runnable task) {}

  private final Timers timers;
  private final List<Task> held = new ArrayList<>();
  private boolean released;

  DeferredTimers(Timers timers) {
    this.timers = timers;
  }

  /** On the opening thread; afterwards, on the loop. */
  @Override
  public void after(long delayNanos, Runnable task) {
    if (released) {
      timers.after(delayNanos, task);
    } else {
      held.add(new Task(delayNanos, task));
    }
  }

  /** Hands over to the loop. Called on the opening thread. */
  void release() {
    released = true;
    held.forEach(each -> timers.after(each.delayNanos, each.task));
  }
}
