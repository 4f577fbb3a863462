package io.ashlar.controller.sim;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;

/** Charges this thread's CPU time to the innermost controller task, or else to the model. */
final class CpuMeter {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final Map<String, long[]> tasks = new HashMap<>();
  private final long[] model = new long[1];
  private long[] current = model;
  private long sinceNanos = THREADS.getCurrentThreadCpuTime();

  void controller(String task, Runnable work) {
    long[] outer = switchTo(tasks.computeIfAbsent(kind(task), _ -> new long[1]));
    try {
      work.run();
    } finally {
      switchTo(outer);
    }
  }

  /** The steps of a reconcile loop have their key in their name. */
  private static String kind(String task) {
    if (task.startsWith("replica-survey")) {
      return "replica-survey";
    }
    return task.startsWith("volume-") ? "volume" : task.startsWith("fence-") ? "fence" : task;
  }

  /** A port whose calls are not charged to their caller. */
  <T> T unmetered(Class<T> type, T port) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              long[] outer = switchTo(model);
              try {
                return method.invoke(port, arguments);
              } catch (InvocationTargetException failed) {
                throw failed.getCause();
              } finally {
                switchTo(outer);
              }
            }));
  }

  private long[] switchTo(long[] account) {
    long now = THREADS.getCurrentThreadCpuTime();
    long[] outer = current;
    outer[0] += now - sinceNanos;
    sinceNanos = now;
    current = account;
    return outer;
  }

  long totalNanos() {
    return tasks.values().stream().mapToLong(it -> it[0]).sum();
  }

  /** The nanoseconds of each task since the last call. */
  Map<String, Long> take() {
    Map<String, Long> nanos = new HashMap<>();
    tasks.forEach((task, total) -> nanos.put(task, total[0]));
    tasks.clear();
    return nanos;
  }
}
