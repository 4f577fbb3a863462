package io.ashlar.controller.sim;

import io.ashlar.controller.platform.Platform;
import io.ashlar.env.Rng;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Virtual time. A task runs in the first round at or after its time, in seeded order among those
 * that are due, so a long stride is a controller whose periodic tasks all run late.
 */
final class EventLoop {
  private static final long EPOCH_MILLIS = 1_767_225_600_000L;

  private final Random random;
  private final PriorityQueue<Scheduled> waiting =
      new PriorityQueue<>(
          Comparator.<Scheduled>comparingLong(it -> it.atNanos)
              .thenComparingLong(it -> it.sequence));
  private long now;
  private long sequence;

  /** More tasks without the clock advancing are a livelock. */
  int tasksPerRoundMax = 2000;

  /** How far the controllers' wall clock is ahead. */
  Duration clockError = Duration.ZERO;

  /** The same for the nodes. */
  Duration nodeClockError = Duration.ZERO;

  /** Sees each task that runs, by name. */
  BiConsumer<String, Runnable> runner = (_, task) -> task.run();

  EventLoop(Random random) {
    this.random = random;
  }

  long now() {
    return now;
  }

  /** The true time, which the nodes have. */
  long epochMillis() {
    return EPOCH_MILLIS + now / 1_000_000;
  }

  void advance(Duration stride) {
    now += stride.toNanos();
  }

  Duration since(long nanos) {
    return Duration.ofNanos(now - nanos);
  }

  /** Runs the due tasks whose names begin like this, and no others. */
  void runFirst(String prefix) {
    List<Scheduled> first =
        waiting.stream()
            .filter(it -> it.atNanos <= now && it.name.startsWith(prefix))
            .sorted(waiting.comparator())
            .toList();
    for (Scheduled next : first) {
      run(next);
      next.cancel();
    }
  }

  private void run(Scheduled next) {
    if (next.task != null && next.owner.alive) {
      runner.accept(next.name, next.task);
    }
  }

  void dropDeadTasks() {
    waiting.removeIf(it -> !it.owner.alive);
  }

  void runDue() {
    List<Scheduled> due = new ArrayList<>();
    for (int count = 0; ; count++) {
      while (!waiting.isEmpty() && waiting.peek().atNanos <= now) {
        due.add(waiting.remove());
      }
      if (due.isEmpty()) {
        return;
      }
      Collections.swap(due, random.nextInt(due.size()), due.size() - 1);
      Scheduled next = due.removeLast();
      Violation.require(count < tasksPerRoundMax, "livelock in task %s", next.name);
      run(next);
    }
  }

  private final class Scheduled implements Platform.Task {
    final ProcessPlatform owner;
    final String name;
    final long atNanos;
    final long sequence = EventLoop.this.sequence++;
    Runnable task;

    Scheduled(ProcessPlatform owner, Duration delay, String name, Runnable task) {
      this.owner = owner;
      this.name = name;
      this.atNanos = now + delay.toNanos();
      this.task = task;
    }

    @Override
    public void cancel() {
      task = null;
    }
  }

  /** The platform of one controller process. */
  final class ProcessPlatform implements Platform {
    boolean alive = true;

    @Override
    public long nanos() {
      return now;
    }

    @Override
    public long epochMillis() {
      return EventLoop.this.epochMillis() + clockError.toMillis();
    }

    @Override
    public Rng rng() {
      return Rng.of(random);
    }

    @Override
    public Task after(Duration delay, String name, Runnable task) {
      Scheduled scheduled = new Scheduled(this, delay, name, task);
      waiting.add(scheduled);
      return scheduled;
    }

    @Override
    public <T> List<T> concurrently(List<Supplier<T>> calls, Predicate<T> enough) {
      List<Supplier<T>> order = new ArrayList<>(calls);
      Collections.shuffle(order, random);
      List<T> results = new ArrayList<>();
      for (Supplier<T> call : order) {
        results.add(call.get());
        if (enough.test(results.getLast())) {
          break;
        }
      }
      return results;
    }
  }
}
