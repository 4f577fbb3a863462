package io.ashlar.sanity.soak;

import io.ashlar.sanity.cluster.Beside;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Repeats a user's step on its own thread, with pauses, until it fails or is stopped. */
public final class UserLoop {
  private final AtomicLong steps = new AtomicLong();
  private final AtomicLong begun = new AtomicLong();
  private final Thread thread;
  private volatile boolean stopping;
  private volatile boolean succeeded;

  public UserLoop(String name, Duration pause, Problems problems, Beside.Work step) {
    thread =
        Thread.ofPlatform()
            .daemon()
            .name(name)
            .start(() -> succeeded = problems.check(name, () -> repeat(step, pause)));
  }

  private void repeat(Beside.Work step, Duration pause) throws Exception {
    while (!stopping) {
      begun.incrementAndGet();
      step.run();
      steps.incrementAndGet();
      Thread.sleep(pause);
    }
  }

  public long steps() {
    return steps.get();
  }

  /** Waits until the steps that are in progress have ended. Steps time out on their own. */
  public static void awaitCurrentSteps(List<UserLoop> loops) throws InterruptedException {
    List<Long> current = loops.stream().map(it -> it.begun.get()).toList();
    for (int i = 0; i < loops.size(); i++) {
      while (loops.get(i).thread.isAlive() && loops.get(i).steps() < current.get(i)) {
        Thread.sleep(100);
      }
    }
  }

  public void stop() {
    stopping = true;
  }

  /** Returns whether every step succeeded. */
  public boolean join() throws InterruptedException {
    thread.join();
    return succeeded;
  }
}
