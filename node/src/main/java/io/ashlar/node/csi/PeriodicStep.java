package io.ashlar.node.csi;

import io.ashlar.guard.RareLog;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.LoggerFactory;

/** Repeats a step on a thread of its own, until that is interrupted. A failure is logged. */
record PeriodicStep(String name, Duration interval, Step step) implements Runnable {
  private static final RareLog RARE = new RareLog(LoggerFactory.getLogger(PeriodicStep.class));

  /** Compares a state with what it should be, and corrects it. */
  interface Step {
    void run() throws IOException;
  }

  Thread thread() {
    return Thread.ofPlatform().name(name).daemon().unstarted(this);
  }

  @Override
  public void run() {
    try {
      while (true) {
        Thread.sleep(interval);
        try {
          step.run();
        } catch (IOException | RuntimeException failed) {
          RARE.warn(name, "event=step_failed step={} reason=\"{}\"", name, failed.toString());
        }
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }
}
