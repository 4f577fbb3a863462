package io.ashlar.node.csi;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a stopping daemon serving its volumes until the tools that it started have ended.
 *
 * <p>A container cannot exit while one of its processes waits for a device, and Kubernetes starts
 * the next daemon only after that exit. Stopping during an unmount would hang the whole node.
 */
final class ToolDrain {
  private static final Logger log = LoggerFactory.getLogger(ToolDrain.class);

  /** Outside a container the next daemon starts anyway, and serves what is left. */
  private static final Duration HOST_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private ToolDrain() {}

  /** In a container, only the end of the pod's grace period limits the wait. */
  static void await(VolumeTasks closed) {
    boolean inContainer = ProcessHandle.current().parent().map(it -> it.pid() == 1).orElse(true);
    if (!await(closed, HOST_TIMEOUT, inContainer) && inContainer) {
      log.warn("event=stop_delayed reason=\"volume operations are in progress\" tools={}", tools());
      var _ = await(closed, Duration.ofDays(1), true);
    }
  }

  /**
   * @param everyTool also wait for tools whose operation has timed out
   * @return false if some still run
   */
  static boolean await(VolumeTasks closed, Duration timeout, boolean everyTool) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!closed.awaitIdle(POLL_INTERVAL) || (everyTool && !tools().isEmpty())) {
      if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
        return false;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    return true;
  }

  private static List<Long> tools() {
    return ProcessHandle.current().children().map(ProcessHandle::pid).toList();
  }
}
