package io.ashlar.node.csi;

import io.ashlar.node.csi.RefusedException.Kind;
import io.grpc.Context;
import io.grpc.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Runs the operations of a volume one after the other, on platform threads. An operation survives
 * its caller: who repeats the same request while it runs or waits joins it. A volume whose queue is
 * full refuses, so that a device that hangs does not collect threads.
 */
final class VolumeTasks implements AutoCloseable {
  /** Something to do for a volume. */
  interface Task<T> {
    T run() throws IOException;
  }

  /**
   * @param explained a caller has been told what blocks the operation
   */
  private record Entry(
      Object request, CompletableFuture<Object> outcome, Runnable work, AtomicBoolean explained) {}

  private static final int WAITING_MAX = 32;
  private static final Duration MARGIN = Duration.ofMillis(200);
  private static final Duration OBSTACLE_INTERVAL = Duration.ofSeconds(1);

  private final Duration longestWait;
  private final Function<String, Optional<String>> obstacle;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(
          task -> Thread.ofPlatform().name("csi-volume").daemon().unstarted(task));
  private final Map<String, Deque<Entry>> queues = new HashMap<>();

  VolumeTasks(Duration longestWait) {
    this(longestWait, _ -> Optional.empty());
  }

  /**
   * @param obstacle by volume id, what blocks its operations for so long that the user must know
   */
  VolumeTasks(Duration longestWait, Function<String, Optional<String>> obstacle) {
    this.longestWait = longestWait;
    this.obstacle = obstacle;
  }

  /**
   * Runs or joins, and waits as long as the caller does.
   *
   * @param request equal requests are one operation
   * @throws RefusedException IN_PROGRESS when the wait is over before the work, or UNREACHABLE with
   *     the obstacle
   */
  <T> T run(String volumeId, Object request, Class<T> type, Task<T> task) throws IOException {
    Entry entry = join(volumeId, request, task);
    try {
      return type.cast(await(volumeId, entry));
    } catch (TimeoutException over) {
      throw new RefusedException(
          Kind.IN_PROGRESS,
          "the operation on volume %s goes on; repeat the call to join it",
          volumeId);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new RefusedException(Kind.IN_PROGRESS, "the operation on volume %s goes on", volumeId);
    } catch (ExecutionException failed) {
      throw rethrown(failed.getCause());
    }
  }

  /**
   * The first caller hears of an obstacle at once. Its retries wait, because quick failures would
   * grow the kubelet's backoff to two minutes.
   */
  private Object await(String volumeId, Entry entry)
      throws ExecutionException, InterruptedException, TimeoutException {
    long end = System.nanoTime() + waitNanos();
    while (true) {
      try {
        long slice = Math.min(end - System.nanoTime(), OBSTACLE_INTERVAL.toNanos());
        return entry.outcome().get(slice, TimeUnit.NANOSECONDS);
      } catch (TimeoutException unfinished) {
        Optional<String> reason = obstacle.apply(volumeId);
        boolean over = System.nanoTime() - end >= 0;
        if (reason.isPresent() && (!entry.explained().getAndSet(true) || over)) {
          throw new RefusedException(Kind.UNREACHABLE, "%s", reason.get());
        }
        if (over) {
          throw unfinished;
        }
      }
    }
  }

  static IOException rethrown(Throwable cause) {
    return switch (cause) {
      case RuntimeException unchecked -> throw unchecked;
      case Error error -> throw error;
      case IOException failed -> failed;
      default -> new IOException(cause);
    };
  }

  private long waitNanos() {
    Deadline deadline = Context.current().getDeadline();
    long longest = longestWait.toNanos();
    return deadline == null
        ? longest
        : Math.min(longest, deadline.timeRemaining(TimeUnit.NANOSECONDS) - MARGIN.toNanos());
  }

  /** Runs or joins without waiting. */
  CompletableFuture<Object> enqueue(String volumeId, Object request, Task<?> task) {
    return join(volumeId, request, task).outcome();
  }

  private Entry join(String volumeId, Object request, Task<?> task) {
    synchronized (queues) {
      Deque<Entry> queue = queues.computeIfAbsent(volumeId, any -> new ArrayDeque<>());
      // Only the last one: after it the volume is as this caller wants it. One that has ended is
      // an answer to what was so before this caller came.
      Entry last = queue.peekLast();
      if (last != null && last.request().equals(request) && !last.outcome().isDone()) {
        return last;
      }
      if (queue.size() > WAITING_MAX) {
        throw new RefusedException(
            Kind.IN_PROGRESS, "too many operations wait for volume %s", volumeId);
      }
      CompletableFuture<Object> outcome = new CompletableFuture<>();
      Entry entry = new Entry(request, outcome, () -> perform(task, outcome), new AtomicBoolean());
      queue.add(entry);
      if (queue.size() == 1) {
        threads.execute(() -> drain(volumeId, queue));
      }
      return entry;
    }
  }

  private static void perform(Task<?> task, CompletableFuture<Object> outcome) {
    try {
      outcome.complete(task.run());
    } catch (Exception | Error failed) {
      outcome.completeExceptionally(failed);
    }
  }

  private void drain(String volumeId, Deque<Entry> queue) {
    Entry entry = head(queue);
    while (entry != null) {
      entry.work().run();
      entry = next(volumeId, queue);
    }
  }

  private Entry head(Deque<Entry> queue) {
    synchronized (queues) {
      return queue.peekFirst();
    }
  }

  private Entry next(String volumeId, Deque<Entry> queue) {
    synchronized (queues) {
      queue.removeFirst();
      if (queue.isEmpty()) {
        queues.remove(volumeId);
      }
      return queue.peekFirst();
    }
  }

  /** After {@link #close}: waits at most this long for the operations that still run. */
  boolean awaitIdle(Duration timeout) {
    try {
      return threads.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Takes no new work; what runs goes on. */
  @Override
  public void close() {
    threads.shutdown();
  }
}
