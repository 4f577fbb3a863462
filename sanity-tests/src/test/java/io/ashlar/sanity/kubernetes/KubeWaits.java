package io.ashlar.sanity.kubernetes;

import io.ashlar.sanity.fixture.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.pollinterval.PollInterval;

/** {@link Waits} for a Kubernetes cluster, whose objects may be absent or incomplete meanwhile. */
final class KubeWaits {
  private KubeWaits() {}

  /** Returns the seconds that it took. A cluster with an emulated node gets more time. */
  static double await(Kube kube, String what, long seconds, Callable<Boolean> condition) {
    long start = System.nanoTime();
    // Each poll starts kubectl, which takes processor time from the cluster.
    PollInterval backoff =
        (polls, _) -> Duration.ofMillis(kube.patience * Math.clamp(100L * polls, 200L, 1000L));
    Waits.awaitValue(
        what,
        Duration.ofSeconds(kube.patience * seconds),
        backoff,
        () -> poll(condition),
        holds -> holds);
    return (System.nanoTime() - start) / 1e9;
  }

  private static boolean poll(Callable<Boolean> condition) throws Exception {
    try {
      return condition.call();
    } catch (RuntimeException incomplete) {
      throw new IOException(incomplete);
    }
  }
}
