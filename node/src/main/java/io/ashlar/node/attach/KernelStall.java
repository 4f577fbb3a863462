package io.ashlar.node.attach;

import io.ashlar.node.frontend.queue.KernelQueue;

/**
 * Decides from the kernel's counters whether a device is stuck. It counts samples, one a second,
 * and not time, so a pause of the whole daemon is no evidence. Pure and thread-safe.
 */
final class KernelStall {
  /** What the volume did with requests between two samples. */
  enum Activity {
    /** It held none, and completed none. */
    IDLE,
    /** It holds some back for a rate limit or for space, which have their own reports. */
    DELAYING,
    BUSY
  }

  private static final int STALL_SAMPLES = 15;
  private static final int IDLE_SAMPLES_MIN = 5;
  private static final int RETRY_SAMPLES = 30;

  private long completed;
  private int stuckSamples;
  private int idleSamples;

  /** Returns whether the device is stalled. */
  synchronized boolean sample(KernelQueue queue) {
    if (queue.busy() && queue.completed() == completed) {
      stuckSamples++;
    } else {
      reset();
    }
    completed = queue.completed();
    return stuckSamples >= STALL_SAMPLES;
  }

  /**
   * Returns whether to renew the connection: the kernel waits for requests that the volume lacks.
   */
  synchronized boolean needsRenewal(Activity volume) {
    switch (volume) {
      case IDLE -> idleSamples++;
      case BUSY -> idleSamples = 0;
      case DELAYING -> reset();
    }
    if (stuckSamples < STALL_SAMPLES || idleSamples < IDLE_SAMPLES_MIN) {
      return false;
    }
    idleSamples -= RETRY_SAMPLES;
    return true;
  }

  private void reset() {
    stuckSamples = 0;
    idleSamples = 0;
  }
}
