package io.ashlar.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sim.SimRng;
import org.junit.jupiter.api.Test;

final class ResyncHintTest {
  @Test
  void requestIdsCarryTheHintAndStayUnique() {
    SimRng rng = new SimRng(1);
    for (int i = 0; i < 2000; i++) {
      long extents = rng.nextLong() >>> (1 + rng.nextInt(63));
      long sequence = rng.nextLong() >>> 8;
      ResyncHint hint = ResyncHint.of(rng.oneIn(2), extents);
      long request = hint.requestId(sequence);

      assertThat(ResyncHint.ofRequestId(request)).contains(hint);
      assertThat(ResyncHint.ofRequestId(sequence)).isEmpty();
      assertThat(request % (1L << 56)).isEqualTo(sequence);
      assertThat(hint.isCatchUp()).isEqualTo(extents < 4096);
    }
  }
}
