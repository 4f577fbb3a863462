package io.ashlar.controller.backup;

import io.ashlar.controller.state.backup.ScheduleSpec;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Tiered retention: each tier keeps the newest run of each of its last hours, days, weeks or
 * months. Only periods that have a run count, so an outage expires nothing. Pure.
 */
final class RetentionTiers {
  private RetentionTiers() {}

  /**
   * @param due when a run was due; one without a time is in no period
   */
  static <T> Set<T> kept(
      ScheduleSpec spec, List<T> newestFirst, Function<T, Optional<Instant>> due) {
    ZoneId zone = ZoneId.of(spec.timeZone().isEmpty() ? "UTC" : spec.timeZone());
    Function<T, Optional<ZonedDateTime>> time = it -> due.apply(it).map(at -> at.atZone(zone));
    Set<T> kept = new HashSet<>();
    kept.addAll(
        tier(
            spec.keepHourly(),
            newestFirst,
            time,
            it -> it.truncatedTo(ChronoUnit.HOURS).toInstant()));
    kept.addAll(tier(spec.keepDaily(), newestFirst, time, ZonedDateTime::toLocalDate));
    kept.addAll(
        tier(spec.keepWeekly(), newestFirst, time, it -> it.toLocalDate().with(DayOfWeek.MONDAY)));
    kept.addAll(tier(spec.keepMonthly(), newestFirst, time, YearMonth::from));
    return kept;
  }

  private static <T> List<T> tier(
      Optional<Integer> count,
      List<T> newestFirst,
      Function<T, Optional<ZonedDateTime>> time,
      Function<ZonedDateTime, Object> period) {
    if (count.isEmpty()) {
      return List.of();
    }
    Map<Object, T> newest = new LinkedHashMap<>();
    for (T run : newestFirst) {
      time.apply(run).ifPresent(it -> newest.putIfAbsent(period.apply(it), run));
    }
    return newest.values().stream().limit(count.get()).toList();
  }
}
