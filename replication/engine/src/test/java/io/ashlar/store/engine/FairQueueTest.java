package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sim.SimRng;
import io.ashlar.store.schedule.FairQueue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FairQueueTest {
  private static final int VOLUMES = 4;
  private static final int COST_MAX = 128;

  private record Item(int volume, int cost, int number) {}

  private final FairQueue<Item> queue = new FairQueue<>();
  private final int[] added = new int[VOLUMES + 1];

  private void add(int volume, int cost) {
    queue.add(volume, cost, new Item(volume, cost, added[volume]++));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void busyVolumesGetEqualSharesInOrderAndALightOneWaitsLittle(long seed) {
    SimRng rng = new SimRng(seed);
    for (int volume = 0; volume < VOLUMES; volume++) {
      for (int depth = 2 << volume; depth > 0; depth--) {
        add(volume, COST_MAX >> volume);
      }
    }
    int[] removed = new int[VOLUMES + 1];
    int[] served = new int[VOLUMES + 1];
    for (int round = 0; round < 5_000; round++) {
      if (rng.oneIn(20)) {
        add(VOLUMES, 1);
        assertThat(queue.remove().volume).isEqualTo(VOLUMES);
      }
      Item next = queue.remove();
      assertThat(next.number).isEqualTo(removed[next.volume]++);
      served[next.volume] += next.cost;
      add(next.volume, next.cost);
    }
    for (int volume = 1; volume < VOLUMES; volume++) {
      assertThat(served[volume] - served[0]).isBetween(-2 * COST_MAX, 2 * COST_MAX);
    }
  }
}
