package io.ashlar.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.store.schedule.DiskActivity;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class MapCacheAdvisorTest {
  private static final long LIMIT = 8 << 20;

  private final MapCacheAdvisor advisor = new MapCacheAdvisor();
  private long lookups;
  private long misses;

  private String afterTwoWindows(int lookupRate, int missRate, long usedBytes) {
    for (int i = 0; i <= 2 * MapCacheAdvisor.WINDOW_SAMPLES; i++) {
      lookups += lookupRate;
      misses += missRate;
      advisor.sample(Map.of("d1", new DiskActivity(lookups, misses, usedBytes, LIMIT, 0, 0, 0)));
    }
    return advisor.advice();
  }

  @Test
  void aFullCacheWithManyMissesIsReportedUntilTheyEnd() {
    assertThat(afterTwoWindows(1000, 700, LIMIT)).contains("70%", "d1", "8 MiB");
    assertThat(afterTwoWindows(1000, 0, LIMIT)).isEmpty();
  }

  @Test
  void aColdCacheAScanAndALightLoadAreNotReported() {
    assertThat(afterTwoWindows(1000, 700, LIMIT / 2)).isEmpty();
    assertThat(afterTwoWindows(64_000, 1000, LIMIT)).isEmpty();
    assertThat(afterTwoWindows(50, 50, LIMIT)).isEmpty();
  }
}
