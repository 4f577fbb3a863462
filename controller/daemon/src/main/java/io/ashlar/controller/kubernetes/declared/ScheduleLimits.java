package io.ashlar.controller.kubernetes.declared;

import static java.util.Objects.requireNonNullElse;

import io.ashlar.controller.state.backup.Cron;
import io.ashlar.controller.state.backup.ScheduleSpec;
import io.ashlar.model.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What one schedule policy allows. Pure. */
record ScheduleLimits(List<String> targets, String minInterval, int maxKeep, int maxSchedules) {
  private static final SchedulePolicySpec DEFAULTS =
      new SchedulePolicySpec(List.of("*"), List.of(), "15m", 100, 5, null, null);

  /** Fixed, so that a verdict does not change with the date. */
  private static final Instant SAMPLE_START = Instant.parse("2024-01-01T00:00:00Z");

  private static final Duration SAMPLE_TIME = Duration.ofDays(800);

  /** More than a year of daily runs, or a day of runs that are four minutes apart. */
  private static final int SAMPLE_RUNS = 400;

  /**
   * Why no policy of the schedule's namespace allows it; empty if one does.
   *
   * @param spec valid
   * @param interval see {@link #shortestInterval}
   * @param older how many schedules of the namespace precede it
   */
  static Optional<String> refusal(
      List<SchedulePolicySpec> policies, ScheduleSpec spec, Duration interval, int older) {
    List<SchedulePolicySpec> own =
        policies.stream().filter(it -> it.covers(spec.namespace())).toList();
    List<Optional<String>> verdicts =
        (own.isEmpty() ? List.of(DEFAULTS) : own)
            .stream()
                .map(ScheduleLimits::of)
                .sorted(Comparator.comparing(it -> !it.targets.contains(spec.target())))
                .map(it -> it.refusal(spec, interval, older))
                .toList();
    return verdicts.contains(Optional.<String>empty()) ? Optional.empty() : verdicts.getFirst();
  }

  private static ScheduleLimits of(SchedulePolicySpec policy) {
    return new ScheduleLimits(
        requireNonNullElse(policy.targets(), DEFAULTS.targets()),
        requireNonNullElse(policy.minInterval(), DEFAULTS.minInterval()),
        requireNonNullElse(policy.maxKeep(), DEFAULTS.maxKeep()),
        requireNonNullElse(policy.maxSchedules(), DEFAULTS.maxSchedules()));
  }

  private Optional<String> refusal(ScheduleSpec spec, Duration interval, int older) {
    // The same for a target that does not exist, so that a tenant learns no names.
    if (!spec.target().isEmpty() && !targets.contains(spec.target())) {
      return Optional.of(
          "namespace %s may not use target '%s': ask an administrator to list both in an AshlarSchedulePolicy"
              .formatted(spec.namespace(), spec.target()));
    }
    int kept =
        Stream.of(spec.keepHourly(), spec.keepDaily(), spec.keepWeekly(), spec.keepMonthly())
            .flatMap(Optional::stream)
            .reduce(spec.keep(), Integer::sum);
    if (interval.compareTo(Durations.parse(minInterval)) < 0) {
      return beyond("its runs must be at least %s apart".formatted(minInterval), "minInterval");
    }
    if (kept > maxKeep) {
      return beyond("it keeps up to %d runs, but may keep %d".formatted(kept, maxKeep), "maxKeep");
    }
    return older < maxSchedules
        ? Optional.empty()
        : beyond("the namespace may have %d schedules".formatted(maxSchedules), "maxSchedules");
  }

  private static Optional<String> beyond(String limit, String field) {
    return Optional.of(
        "%s: change that, or ask an administrator to set %s in an AshlarSchedulePolicy"
            .formatted(limit, field));
  }

  /** Between two runs, without regard to daylight saving time. */
  static Duration shortestInterval(String cron) {
    Cron times = Cron.parse(cron, "UTC");
    long shortest = Long.MAX_VALUE;
    long last = times.nextMillis(SAMPLE_START.toEpochMilli());
    long end = last + SAMPLE_TIME.toMillis();
    for (int run = 0; run < SAMPLE_RUNS && last < end; run++) {
      long next = times.nextMillis(last);
      shortest = Math.min(shortest, next - last);
      last = next;
    }
    return Duration.ofMillis(shortest);
  }
}
