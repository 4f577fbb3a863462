package io.ashlar.cli.internal.bench;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/** A histogram with buckets that are 2% wide. Thread-safe. */
final class Latencies {
  private static final double BUCKET_LOG = Math.log(1.02);
  private final AtomicLongArray counts = new AtomicLongArray(bucket(Long.MAX_VALUE) + 1);

  private static int bucket(long nanos) {
    return (int) (Math.log((double) Math.max(1, nanos)) / BUCKET_LOG);
  }

  void add(long nanos) {
    counts.incrementAndGet(bucket(nanos));
  }

  long count() {
    return IntStream.range(0, counts.length()).mapToLong(counts::get).sum();
  }

  long percentileMicros(int percent) {
    long left = Math.ceilDiv(count() * percent, 100);
    int bucket = 0;
    while (left > counts.get(bucket)) {
      left -= counts.get(bucket++);
    }
    return Math.round(Math.exp((bucket + 0.5) * BUCKET_LOG) / 1_000);
  }
}
