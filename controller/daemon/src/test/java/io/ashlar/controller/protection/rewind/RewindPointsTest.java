package io.ashlar.controller.protection.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RewindPointsTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");

  @Test
  void everySpellingOfAnAgeMeansTheSame() {
    Random random = new Random(1);
    List<List<String>> units =
        List.of(
            List.of("d", "day", "days"),
            List.of("h", "hr", "hour", "Hours"),
            List.of("m", "min", "minutes"),
            List.of("s", "sec", "seconds"));
    List<Long> seconds = List.of(86_400L, 3600L, 60L, 1L);
    for (int round = 0; round < 500; round++) {
      StringBuilder text = new StringBuilder();
      long total = 0;
      for (int unit = random.nextInt(4); unit < 4; unit += 1 + random.nextInt(3)) {
        int count = random.nextInt(100);
        total += count * seconds.get(unit);
        text.append(count)
            .append(random.nextBoolean() ? " " : "")
            .append(units.get(unit).get(random.nextInt(units.get(unit).size())))
            .append(" ");
      }
      String age = text + (random.nextBoolean() ? "ago" : "");
      assertThat(RewindPoints.time(age, NOW)).as(age).contains(NOW.minusSeconds(total));
    }
  }

  @Test
  void aYearHasFourDigits() {
    assertThat(RewindPoints.time("-999999999-01-01T00:00Z", NOW)).isEmpty();
    assertThat(RewindPoints.time("+999999999-01-01T00:00Z", NOW)).isEmpty();
  }

  @Test
  void aTimeNeedsItsZone() {
    for (String text :
        List.of("2026-03-01T10:30:00Z", "2026-03-01 10:30 UTC", "2026-03-01 11:30:00 +01:00")) {
      assertThat(RewindPoints.time(text, NOW)).as(text).contains(NOW.minusSeconds(5400));
    }
    for (String text :
        List.of("2026-03-01T10:30:00", "10:30", "10", "ago", "", "-5m", "2 months ago")) {
      assertThat(RewindPoints.time(text, NOW)).as(text).isEmpty();
    }
  }
}
