package io.ashlar.backup;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Runs a few tasks in parallel, and hands results and failures back in order. Belongs to one
 * thread.
 */
final class Workers implements AutoCloseable {
  private final int depth;
  private final ExecutorService threads;
  private final Deque<Runnable> pending = new ArrayDeque<>();

  Workers(String name, int depth) {
    this.depth = depth;
    this.threads =
        Executors.newFixedThreadPool(depth, Thread.ofPlatform().name(name).daemon().factory());
  }

  void awaitCapacity() {
    if (pending.size() == depth) {
      pending.remove().run();
    }
  }

  /**
   * @param then runs on the caller's thread, in a later call
   */
  <T> void submit(Callable<T> work, Consumer<T> then) {
    awaitCapacity();
    Future<T> result = threads.submit(work);
    pending.add(() -> then.accept(BackupException.await(result)));
  }

  void run(Runnable work) {
    submit(Executors.callable(work), _ -> {});
  }

  void drain() {
    while (!pending.isEmpty()) {
      pending.remove().run();
    }
  }

  /** Interrupts the remaining tasks, and waits for them. */
  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
  }
}
