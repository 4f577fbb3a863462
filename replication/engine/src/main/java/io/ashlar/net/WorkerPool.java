package io.ashlar.net;

import io.ashlar.env.Timers;
import io.ashlar.env.Workers;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The {@link Workers} that all loops of a node share. They serve the owners round-robin, and start
 * on first use. Thread-safe.
 */
public final class WorkerPool implements AutoCloseable {
  private static final int CORES_PER_THREAD = 4;

  private final ExecutorService threads;

  /** The owners that have waiting tasks, in the order of their turns. */
  private final SequencedMap<Object, Queue<Runnable>> waiting = new LinkedHashMap<>();

  /**
   * @param cores that the process may use
   */
  public WorkerPool(int cores) {
    int count = Math.ceilDiv(cores, CORES_PER_THREAD);
    // The loops close later, and may still submit work that no longer matters.
    threads =
        new ThreadPoolExecutor(
            count,
            count,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("codec", true),
            new ThreadPoolExecutor.DiscardPolicy());
  }

  public Workers forLoop(Timers loop) {
    return (owner, tasks, done) -> run(owner, tasks, () -> loop.after(0, done));
  }

  private void run(Object owner, List<Runnable> tasks, Runnable done) {
    AtomicInteger left = new AtomicInteger(tasks.size());
    for (Runnable task : tasks) {
      add(
          owner,
          () -> {
            task.run();
            if (left.decrementAndGet() == 0) {
              done.run();
            }
          });
      threads.execute(Bugs.guarded("worker", () -> takeNext().run()));
    }
  }

  private synchronized void add(Object owner, Runnable task) {
    waiting.computeIfAbsent(owner, _ -> new ArrayDeque<>()).add(task);
  }

  private synchronized Runnable takeNext() {
    Map.Entry<Object, Queue<Runnable>> turn = waiting.pollFirstEntry();
    Runnable task = turn.getValue().remove();
    if (!turn.getValue().isEmpty()) {
      waiting.putLast(turn.getKey(), turn.getValue());
    }
    return task;
  }

  /** Waits for the tasks. Call before the loops close, since those are told of each result. */
  @Override
  public void close() {
    threads.close();
  }
}
