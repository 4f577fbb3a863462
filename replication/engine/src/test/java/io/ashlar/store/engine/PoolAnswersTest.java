package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A few random runs of everything that is asked of a pool at once; {@link StoreMain} does more. */
final class PoolAnswersTest {
  /**
   * 25, 33 and 38: a volume that was deleted was still asked, and its disk taken out. 53: what was
   * asked just before the deletion was answered as if nothing had been there.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 25, 33, 38, 53})
  void whoeverAsksHasOneAnswer(long seed) {
    assertThat(PoolAnswersRun.run(seed)).isPositive();
  }
}
