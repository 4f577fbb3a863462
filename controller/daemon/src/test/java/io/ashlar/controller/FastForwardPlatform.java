package io.ashlar.controller;

import io.ashlar.controller.platform.Platform;
import io.ashlar.env.Rng;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Shortens the polls that tests wait for, and lets them advance the wall clock. The monotonic clock
 * stays real, because heartbeats and deadlines cross real sockets. Thread-safe.
 */
final class FastForwardPlatform implements Platform {
  private static final Set<String> POLLS = Set.of("backups", "feature-level");
  private static final int SPEED_UP = 20;

  private final AtomicLong skippedMillis = new AtomicLong();

  void advance(Duration time) {
    skippedMillis.addAndGet(time.toMillis());
  }

  @Override
  public long nanos() {
    return SYSTEM.nanos();
  }

  @Override
  public long epochMillis() {
    return SYSTEM.epochMillis() + skippedMillis.get();
  }

  @Override
  public Rng rng() {
    return SYSTEM.rng();
  }

  @Override
  public Task after(Duration delay, String name, Runnable task) {
    return SYSTEM.after(POLLS.contains(name) ? delay.dividedBy(SPEED_UP) : delay, name, task);
  }

  @Override
  public <T> List<T> concurrently(List<Supplier<T>> calls, Predicate<T> enough) {
    return SYSTEM.concurrently(calls, enough);
  }
}
