package io.ashlar.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ClusterSimTest {
  @Test
  void aSeedPassesAndRepeatsExactly() {
    World first = ClusterSimMain.run(1);
    World second = ClusterSimMain.run(1);
    assertThat(first.counters.get("days")).isGreaterThan(30);
    assertThat(second.counters).isEqualTo(first.counters);
    assertThat(second.store.writes).isEqualTo(first.store.writes);
  }
}
