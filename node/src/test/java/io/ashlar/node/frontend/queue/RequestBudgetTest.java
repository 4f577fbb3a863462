package io.ashlar.node.frontend.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RequestBudgetTest {
  private static final long MIB = 1 << 20;

  private final RequestBudget budget = new RequestBudget();

  /** Starts requests until one is refused, and returns what the volume then holds. */
  private long fill(long heldBytes, long requestBytes) {
    long held = heldBytes;
    while (budget.admits(held)) {
      budget.take(requestBytes);
      held += requestBytes;
    }
    return held;
  }

  @Test
  void aLoneVolumeGetsItsMaximum() {
    assertThat(fill(0, MIB)).isEqualTo(32 * MIB);
  }

  @Test
  void stalledVolumesLeaveANeighbourItsMinimum() {
    long total = 0;
    for (int stalled = 0; stalled < 200; stalled++) {
      total += fill(0, MIB);
    }
    assertThat(total).isLessThanOrEqualTo((128 + 200) * MIB);
    assertThat(fill(0, 4096)).isEqualTo(MIB);
  }

  @Test
  void throttledVolumesLeaveANeighbourMoreThanItsMinimum() {
    long[] held = new long[8];
    for (int round = 0; round < 40; round++) {
      for (int volume = 0; volume < held.length; volume++) {
        long completed = Math.min(held[volume], MIB);
        budget.giveBack(completed);
        held[volume] = fill(held[volume] - completed, MIB);
      }
    }
    assertThat(fill(0, MIB)).isGreaterThanOrEqualTo(6 * MIB);
  }
}
