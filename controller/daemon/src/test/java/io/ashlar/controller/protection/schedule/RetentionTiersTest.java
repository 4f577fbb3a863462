package io.ashlar.controller.protection.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.state.backup.ScheduleSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RetentionTiersTest {
  private static ScheduleSpec spec(String zone, int hourly, int daily, int weekly, int monthly) {
    return new ScheduleSpec(
        "@hourly",
        zone,
        "",
        "",
        "",
        List.of("*"),
        false,
        1,
        false,
        Optional.of(hourly),
        Optional.of(daily),
        Optional.of(weekly),
        Optional.of(monthly),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private static Set<Instant> kept(ScheduleSpec spec, List<Instant> oldestFirst) {
    Set<Instant> kept = new HashSet<>();
    new RetentionTiers("s", spec, oldestFirst.getLast())
        .hold(oldestFirst.reversed(), Optional::of, (run, _) -> kept.add(run));
    return kept;
  }

  private static List<Instant> times(String... texts) {
    return Stream.of(texts).map(it -> Instant.parse(it + ":00Z")).toList();
  }

  @Test
  void daysEndInTheSchedulesTimeZone() {
    List<Instant> runs = times("2026-03-01T14:00", "2026-03-01T16:00", "2026-03-01T23:00");

    assertThat(kept(spec("", 0, 2, 0, 0), runs)).containsOnly(runs.get(2));
    assertThat(kept(spec("Asia/Tokyo", 0, 2, 0, 0), runs)).containsOnly(runs.get(0), runs.get(2));
  }

  @Test
  void weeksBeginOnMondayAndPeriodsWithoutARunDoNotCount() {
    List<Instant> runs =
        times("2025-06-01T00:00", "2026-01-03T00:00", "2026-01-04T23:00", "2026-01-05T00:00");

    assertThat(kept(spec("", 0, 0, 2, 0), runs)).containsOnly(runs.get(2), runs.get(3));
    assertThat(kept(spec("", 0, 0, 0, 2), runs)).containsOnly(runs.get(0), runs.get(3));
  }

  @Test
  void expiringAfterEveryRunKeepsWhatTheWholeHistoryWould() {
    for (int seed = 1; seed <= 30; seed++) {
      Random random = new Random(seed);
      ScheduleSpec spec =
          spec(
              "Europe/Berlin",
              random.nextInt(30),
              random.nextInt(9),
              random.nextInt(5),
              random.nextInt(4));
      List<Instant> history = new ArrayList<>();
      List<Instant> left = new ArrayList<>();
      Instant now = Instant.parse("2026-02-01T00:00:00Z");
      for (int run = 0; run < 300; run++) {
        now = now.plus(Duration.ofMinutes(1 + random.nextInt(random.nextBoolean() ? 50 : 3000)));
        history.add(now);
        left.add(now);
        left.retainAll(kept(spec, left));
      }

      assertThat(left).as("seed %d", seed).hasSameElementsAs(kept(spec, history));
    }
  }
}
