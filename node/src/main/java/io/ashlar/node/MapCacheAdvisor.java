package io.ashlar.node;

import io.ashlar.store.schedule.DiskActivity;
import java.util.Map;
import java.util.Optional;

/** Notices a map cache that is too small for its load. Store loop only, except for the advice. */
final class MapCacheAdvisor {
  static final int WINDOW_SAMPLES = 300;
  private static final int MISSES_PER_SAMPLE_MIN = 100;
  private static final int MISS_PERCENT_MIN = 20;

  private Map<String, DiskActivity> atWindowStart = Map.of();
  private int samples;
  private volatile String advice = "";

  /** What the last complete window showed, or empty. */
  String advice() {
    return advice;
  }

  /** Call every second, with each disk's counts. */
  void sample(Map<String, DiskActivity> disks) {
    if (samples++ % WINDOW_SAMPLES == 0) {
      advice =
          disks.entrySet().stream()
              .filter(it -> atWindowStart.containsKey(it.getKey()))
              .flatMap(
                  it -> advise(it.getKey(), atWindowStart.get(it.getKey()), it.getValue()).stream())
              .findFirst()
              .orElse("");
      atWindowStart = disks;
    }
  }

  /** A cache that is still filling misses whatever its size. */
  private static Optional<String> advise(String disk, DiskActivity before, DiskActivity now) {
    long misses = now.mapMisses() - before.mapMisses();
    long percent =
        Math.min(100, 100 * misses / Math.max(1, now.mapLookups() - before.mapLookups()));
    boolean tooSmall =
        before.mapBytes() >= before.mapLimitBytes() / 10 * 9
            && misses >= (long) MISSES_PER_SAMPLE_MIN * WINDOW_SAMPLES
            && percent >= MISS_PERCENT_MIN;
    return tooSmall
        ? Optional.of(
            "%d%% of the lookups on disk %s missed its %d MiB in five minutes"
                .formatted(percent, disk, Math.ceilDiv(now.mapLimitBytes(), 1 << 20)))
        : Optional.empty();
  }
}
