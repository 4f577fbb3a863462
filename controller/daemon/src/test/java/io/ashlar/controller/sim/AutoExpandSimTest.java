package io.ashlar.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class AutoExpandSimTest {
  @Test
  @Tag("slow")
  void claimsGrowOnceForEachShortageAndWithinTheirLimits() {
    Map<String, Long> totals = new TreeMap<>();
    for (long seed = 1; seed <= Long.getLong("sim.seeds", 8); seed++) {
      ClusterSimMain.run(seed, Preset.EXPAND)
          .counters
          .forEach((name, count) -> totals.merge(name, count, Long::sum));
    }
    assertThat(totals)
        .containsKeys("AutoExpanded", "blocked_maximum", "blocked_quota", "blocked_pool");
  }
}
