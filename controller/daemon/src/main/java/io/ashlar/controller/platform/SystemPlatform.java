package io.ashlar.controller.platform;

import io.ashlar.env.Rng;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The machine's clocks, and virtual threads. */
final class SystemPlatform implements Platform {
  private final Rng rng = Rng.of(new SecureRandom());

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public long epochMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public Rng rng() {
    return rng;
  }

  @Override
  public Task after(Duration delay, String name, Runnable task) {
    Thread thread =
        Thread.ofVirtual()
            .name(name)
            .start(() -> {
              if (sleep(delay)) {
                task.run();
              }
            });
    return thread::interrupt;
  }

  private static boolean sleep(Duration delay) {
    try {
      Thread.sleep(delay);
      return true;
    } catch (InterruptedException cancelled) {
      return false;
    }
  }

  @Override
  public <T> List<T> concurrently(List<Supplier<T>> calls, Predicate<T> enough) {
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    try {
      CompletionService<T> completed = new ExecutorCompletionService<>(threads);
      calls.forEach(call -> completed.submit(call::get));
      List<T> results = new ArrayList<>();
      while (results.size() < calls.size()
          && (results.isEmpty() || !enough.test(results.getLast()))) {
        results.add(completed.take().get());
      }
      return results;
    } catch (ExecutionException failed) {
      throw new IllegalStateException("a concurrent call failed", failed.getCause());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", interrupted);
    } finally {
      threads.shutdownNow();
    }
  }
}
