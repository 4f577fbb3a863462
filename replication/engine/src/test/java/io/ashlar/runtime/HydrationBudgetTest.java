package io.ashlar.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sim.SimEvents;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HydrationBudgetTest {
  @Test
  void allClonesTogetherCopyHalfOfTheTime() {
    SimEvents events = new SimEvents();
    HydrationBudget budget = new HydrationBudget(events::now, events::after);
    List<Long> starts = new ArrayList<>();
    for (int clone = 0; clone < 3; clone++) {
      budget.admit(end -> {
        starts.add(events.now());
        events.after(10, end);
      });
    }
    events.runUntil(100);

    assertThat(starts).containsExactly(0L, 20L, 40L);
  }
}
