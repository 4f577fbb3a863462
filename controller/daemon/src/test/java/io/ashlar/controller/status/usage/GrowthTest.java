package io.ashlar.controller.status.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

final class GrowthTest {
  private static final long HOUR = 3_600_000;

  private static Growth hourly(int hours, LongUnaryOperator bytesAtHour) {
    Growth growth = Growth.NONE;
    for (long hour = 0; hour <= hours; hour++) {
      growth = growth.with(hour * HOUR, bytesAtHour.applyAsLong(hour));
    }
    return growth;
  }

  @Test
  void aShortOrOldHistoryGivesNoRate() {
    assertThat(hourly(70, it -> it).bytesPerDay(70 * HOUR)).isEmpty();
    assertThat(hourly(72, it -> it).bytesPerDay(72 * HOUR)).contains(24L);
    assertThat(hourly(72, it -> it).bytesPerDay(1000 * HOUR)).isEmpty();
  }

  @Test
  void aRecentImportIsNoTrend() {
    assertThat(hourly(240, it -> 10 * it + (it > 220 ? 1_000_000 : 0)).bytesPerDay(240 * HOUR))
        .contains(240L);
  }

  @Test
  void theRecordStaysSmall() {
    assertThat(hourly(2000, it -> it).samples()).hasSize(57);
  }
}
