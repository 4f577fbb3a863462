package io.ashlar.disk;

import static io.ashlar.model.Invariants.check;

import io.ashlar.env.Readiness;
import io.ashlar.env.Timers;
import io.ashlar.store.Strand;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Runs a disk's store on the pool's loop, and on a disk loop while its load is heavy. It is also
 * the store's loop: its timers, executor and readiness. Thread-safe.
 *
 * <p>Only the holder of the lock runs store code, and it takes tasks and calls from the head of
 * their queues. Either thread may do so at any time, so a change of threads needs no handover. A
 * disk loop never holds two locks, which rules out a deadlock.
 */
public final class DiskStrand implements Strand, Timers, Executor, Readiness {
  /** The heavy requests in one period that justify two more wake-ups for each. */
  public static final int HEAVY_REQUESTS_DEFAULT = 32;

  private static final long PERIOD_NANOS = 100_000_000;

  private final Timers poolLoop;
  private final Readiness poolReadiness;
  private final Timers diskLoop;
  private final int heavyRequestsMin;

  /** Fair, so that a busy disk loop cannot starve the pool's loop. */
  private final ReentrantLock lock = new ReentrantLock(true);

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> calls = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> callbacks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean deliveryDue = new AtomicBoolean();
  private volatile boolean offloaded;

  /** Guarded by the lock. */
  private boolean executingCalls;

  // The pool's loop only.
  private boolean handoverDue;
  private boolean periodRuns;
  private int heavyRequests;

  /**
   * @param poolReadiness another view of {@code poolLoop}
   */
  public DiskStrand(
      Timers poolLoop, Readiness poolReadiness, Timers diskLoop, int heavyRequestsMin) {
    this.poolLoop = poolLoop;
    this.poolReadiness = poolReadiness;
    this.diskLoop = diskLoop;
    this.heavyRequestsMin = heavyRequestsMin;
  }

  // ---- the pool's calls

  @Override
  public <T> T get(Supplier<T> call) {
    lock.lock();
    try {
      executeCalls();
      return call.get();
    } finally {
      unlock();
    }
  }

  /** The calls of one turn cross together, which lets the store append them in one batch. */
  @Override
  public void post(Runnable call) {
    if (!offloaded) {
      run(call);
      return;
    }
    check(poolLoop.inLoop(), "A call was posted outside the pool's loop");
    calls.add(call);
    if (!handoverDue) {
      handoverDue = true;
      poolLoop.after(0, this::handOver);
    }
  }

  private void handOver() {
    handoverDue = false;
    diskLoop.after(0, () -> runLocked(this::executeCalls));
  }

  private void executeCalls() {
    if (executingCalls) {
      return;
    }
    executingCalls = true;
    for (Runnable call = calls.poll(); call != null; call = calls.poll()) {
      call.run();
    }
    executingCalls = false;
  }

  // ---- callbacks to the pool

  /** A posted call may execute inside an unrelated one, where the pool expects no callback. */
  @Override
  public void complete(Runnable callback) {
    check(inLoop(), "A callback was made outside the disk's strand");
    if (poolLoop.inLoop() && !executingCalls && callbacks.isEmpty()) {
      callback.run();
    } else {
      callbacks.add(callback);
    }
  }

  private void unlock() {
    lock.unlock();
    if (!callbacks.isEmpty() && deliveryDue.compareAndSet(false, true)) {
      poolLoop.after(0, this::deliver);
    }
  }

  private void deliver() {
    deliveryDue.set(false);
    for (Runnable callback = callbacks.poll(); callback != null; callback = callbacks.poll()) {
      callback.run();
    }
  }

  // ---- the store's loop

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    currentLoop().after(0, () -> runLocked(() -> tasks.remove().run()));
  }

  @Override
  public void after(long delayNanos, Runnable task) {
    if (delayNanos <= 0) {
      execute(task);
    } else {
      currentLoop().after(delayNanos, () -> runLocked(task));
    }
  }

  /** Call on the pool's loop, which watches the descriptor wherever the store runs. */
  @Override
  public Optional<Watched> whenReadable(int fd, Runnable task) {
    check(poolLoop.inLoop(), "A descriptor was registered outside the pool's loop");
    return poolReadiness.whenReadable(
        fd,
        () -> {
          if (offloaded) {
            execute(task);
          } else {
            runLocked(task);
          }
        });
  }

  @Override
  public boolean inLoop() {
    return lock.isHeldByCurrentThread();
  }

  private void runLocked(Runnable task) {
    lock.lock();
    try {
      task.run();
    } finally {
      unlock();
    }
  }

  // ---- the choice of the thread

  private Timers currentLoop() {
    return offloaded ? diskLoop : poolLoop;
  }

  @Override
  public void noteHeavyRequest() {
    if (++heavyRequests == heavyRequestsMin) {
      offloaded = true;
    }
    startPeriod();
  }

  private void startPeriod() {
    if (!periodRuns) {
      periodRuns = true;
      poolLoop.after(PERIOD_NANOS, this::endPeriod);
    }
  }

  private void endPeriod() {
    periodRuns = false;
    offloaded = heavyRequests >= heavyRequestsMin;
    heavyRequests = 0;
    if (offloaded) {
      startPeriod();
    }
  }

  @Override
  public boolean isOffloaded() {
    return offloaded;
  }
}
