package io.ashlar.sim;

import io.ashlar.block.Payload;
import io.ashlar.env.StallDetector;
import io.ashlar.env.Timers;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * One data loop of a simulated process. If the process has several, each is preempted at random
 * while the others run on, and ownership assertions know which one is running.
 */
final class SimLoop implements Timers {
  /** Nothing takes no time: a loop that never ends would else stop the clock. */
  private static final long TURN_NANOS = 3_000;

  private static final int PREEMPTED_ONE_IN = 16;
  private static final long PREEMPTED_NANOS_MAX = 300_000;

  /** While faults are injected, some preemptions outlast timeouts and leases. */
  private static final int STALLED_ONE_IN = 2_000;

  private static final long STALLED_NANOS_MAX = 6 * SimCluster.SECOND;

  private final SimCluster cluster;
  private final SimNode node;
  private final long life;
  private final SimRng rng;
  private final StallDetector stalls;
  private final Deque<Runnable> backlog = new ArrayDeque<>();

  SimLoop(SimCluster cluster, SimNode node, SimRng rng) {
    this.cluster = cluster;
    this.node = node;
    this.life = node.life();
    this.rng = rng;
    this.stalls = new StallDetector(cluster.events()::now, this);
    if (cluster.severalLoops()) {
      stalls.start();
    }
  }

  @Override
  public void after(long delayNanos, Runnable task) {
    cluster.events().after(Math.max(delayNanos, TURN_NANOS), () -> run(task));
  }

  /**
   * Runs the task as soon as the loop can, after all earlier ones, unless the process has ended.
   */
  void run(Runnable task) {
    node.run(life, () -> admit(task));
  }

  private void admit(Runnable task) {
    if (!backlog.isEmpty()) {
      backlog.add(task);
    } else if (cluster.severalLoops() && rng.oneIn(PREEMPTED_ONE_IN)) {
      backlog.add(task);
      boolean stalled = cluster.injectsFaults() && rng.oneIn(STALLED_ONE_IN);
      resumeAfter(rng.between(1, stalled ? STALLED_NANOS_MAX : PREEMPTED_NANOS_MAX));
    } else {
      node.runAs(this, task);
    }
  }

  private void resumeAfter(long nanos) {
    cluster.events().after(nanos, () -> node.run(life, this::runNext));
  }

  private void runNext() {
    Runnable task = backlog.remove();
    if (!backlog.isEmpty()) {
      resumeAfter(0);
    }
    node.runAs(this, task);
  }

  @Override
  public boolean inLoop() {
    return node.mayUse(this);
  }

  @Override
  public long stalledNanos(long windowNanos) {
    return stalls.stalledNanos(windowNanos);
  }

  /** The cluster's pool, failing the run if a payload is leased or freed on another loop. */
  Payload lease(int lengthBytes) {
    checkOwner();
    Payload payload = cluster.pool().lease(lengthBytes);
    return Payload.of(
        payload.view(),
        lengthBytes,
        _ -> {
          checkOwner();
          payload.release();
        });
  }

  private void checkOwner() {
    if (!inLoop()) {
      throw new SimFailure("a payload of " + node.id() + " was used outside its loop");
    }
  }
}
