package io.ashlar.controller.protection.schedule;

import io.ashlar.controller.state.backup.Cron;
import io.ashlar.controller.state.backup.ScheduleSpec;
import io.ashlar.model.ByteSizes;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Estimates the revisions that a schedule leaves in etcd, which stops all writes when it reaches
 * its quota. Pure.
 */
public final class ScheduleLoad {
  /** The longest that Kubernetes keeps a revision. */
  private static final Duration HISTORY = Duration.ofMinutes(10);

  /** A quarter of etcd's default quota. */
  private static final long WARNING_BYTES = 512L << 20;

  private static final int WRITES_PER_RUN = 5;

  /** With a claim's metadata and that of the custom resource. */
  private static final int RECORD_BYTES = 4096;

  private static final int SNAPSHOT_BYTES = 12;

  private ScheduleLoad() {}

  public static Optional<String> warning(ScheduleSpec spec, int volumes, long nowMillis) {
    Cron times = spec.times();
    long first = times.nextMillis(nowMillis);
    long runs =
        LongStream.iterate(first, it -> it < first + HISTORY.toMillis(), times::nextMillis).count();
    long bytes =
        runs * volumes * WRITES_PER_RUN * (RECORD_BYTES + (long) SNAPSHOT_BYTES * spec.keep());
    return bytes < WARNING_BYTES || spec.suspend()
        ? Optional.empty()
        : Optional.of(
            "With %d volumes it writes up to %s of metadata in ten minutes, and etcd's default quota is 2 GiB. Run it less often, or raise the quota."
                .formatted(volumes, ByteSizes.roundedUp(bytes)));
  }
}
