package io.ashlar.sim;

import io.ashlar.disk.DiskStrand;
import io.ashlar.env.Disk;
import io.ashlar.env.Timers;
import io.ashlar.store.Strand;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The production {@link DiskStrand} with a simulated disk loop. That loop is preempted at random,
 * and also runs between two calls of one turn of the pool's loop. The strand changes its thread
 * often, whatever the load.
 */
public final class SimStrand implements Strand {
  private static final long PREEMPTED_NANOS_MAX = 2_000_000;

  private final Timers poolLoop;
  private final SimRng rng;
  private final DiskStrand strand;
  private final Deque<Runnable> diskTasks = new ArrayDeque<>();
  private final int heavyOneIn;
  private boolean onDiskLoop;
  private boolean turnDue;

  private SimStrand(Timers poolLoop, SimRng rng) {
    this.poolLoop = poolLoop;
    this.rng = rng;
    this.heavyOneIn = 1 << rng.nextInt(8);
    this.strand = new DiskStrand(new PoolView(), (_, _) -> Optional.empty(), this::onDiskLoop, 1);
  }

  /**
   * @param poolLoop drops its tasks when the process ends, and so those of the disk loop
   */
  public static HostedDisk host(Disk disk, Timers poolLoop, SimRng rng) {
    SimStrand simulated = new SimStrand(poolLoop, rng);
    return new HostedDisk(new ProcessDisk(disk, simulated.strand), simulated.strand, simulated);
  }

  private final class PoolView implements Timers {
    @Override
    public void after(long delayNanos, Runnable task) {
      poolLoop.after(delayNanos, task);
    }

    @Override
    public boolean inLoop() {
      return !onDiskLoop;
    }
  }

  private void onDiskLoop(long delayNanos, Runnable task) {
    if (delayNanos > 0) {
      poolLoop.after(delayNanos, () -> onDiskLoop(0, task));
      return;
    }
    diskTasks.add(task);
    if (!turnDue) {
      turnDue = true;
      poolLoop.after(rng.oneIn(16) ? rng.between(1, PREEMPTED_NANOS_MAX) : 0, this::turn);
    }
  }

  private void turn() {
    turnDue = false;
    runDiskTasks(diskTasks.size());
  }

  private void runDiskTasks(int count) {
    onDiskLoop = true;
    for (int i = 0; i < count && !diskTasks.isEmpty(); i++) {
      diskTasks.remove().run();
    }
    onDiskLoop = false;
  }

  @Override
  public <T> T get(Supplier<T> call) {
    if (!strand.inLoop() && !diskTasks.isEmpty() && rng.oneIn(4)) {
      runDiskTasks(1 + rng.nextInt(8));
    }
    return strand.get(call);
  }

  @Override
  public void post(Runnable call) {
    if (rng.oneIn(heavyOneIn)) {
      strand.noteHeavyRequest();
    }
    strand.post(call);
  }

  @Override
  public void complete(Runnable callback) {
    strand.complete(callback);
  }

  @Override
  public void noteHeavyRequest() {
    strand.noteHeavyRequest();
  }

  @Override
  public boolean isOffloaded() {
    return strand.isOffloaded();
  }
}
