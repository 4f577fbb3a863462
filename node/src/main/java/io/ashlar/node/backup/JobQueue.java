package io.ashlar.node.backup;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Runs a few jobs at a time, in order. A thread on a hung share cannot be interrupted, so the jobs
 * of a stalled target give up their slots, and its further jobs wait. Thread-safe.
 */
final class JobQueue {
  private record Entry(String target, Runnable job) {}

  private final String name;
  private final int slots;
  private final Predicate<String> stalled;
  private final List<Entry> waiting = new ArrayList<>();

  /** With their targets. */
  private final Map<Thread, String> running = new HashMap<>();

  private boolean closed;

  JobQueue(String name, int slots, Predicate<String> stalled) {
    this.name = name;
    this.slots = slots;
    this.stalled = stalled;
  }

  synchronized void add(String target, Runnable job) {
    waiting.add(new Entry(target, job));
    dispatch();
  }

  synchronized void remove(Runnable job) {
    waiting.removeIf(it -> it.job.equals(job));
  }

  /** Call regularly: a target can stall or recover at any time. */
  synchronized void dispatch() {
    long free = closed ? 0 : slots - running.values().stream().filter(stalled.negate()).count();
    for (Iterator<Entry> entries = waiting.iterator(); free > 0 && entries.hasNext(); ) {
      Entry next = entries.next();
      if (!stalled.test(next.target)) {
        entries.remove();
        running.put(
            Thread.ofPlatform().name(name).daemon().start(() -> run(next.job)), next.target);
        free--;
      }
    }
  }

  private void run(Runnable job) {
    try {
      job.run();
    } finally {
      synchronized (this) {
        running.remove(Thread.currentThread());
        dispatch();
      }
    }
  }

  synchronized void close() {
    closed = true;
    running.keySet().forEach(Thread::interrupt);
  }
}
