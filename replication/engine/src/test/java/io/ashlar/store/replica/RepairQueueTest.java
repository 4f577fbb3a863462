package io.ashlar.store.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class RepairQueueTest {
  private final List<Long> lookedAt = new ArrayList<>();
  private final RepairQueue damages = new RepairQueue(lookedAt::add);

  @Test
  void whatIsGoodWhenItIsLookedAtIsForgotten() {
    damages.add(7);
    damages.verified(7, false);
    assertThat(damages.take()).isEmpty();
    assertThat(lookedAt).containsExactly(7L);
  }

  @Test
  void whatIsDamagedIsToldAndLookedAtAgain() {
    damages.add(7);
    damages.verified(7, true);
    assertThat(damages.take()).isEqualTo(OptionalLong.of(7));
    damages.verified(7, false);
    assertThat(damages.take()).isEmpty();
    assertThat(lookedAt).containsExactly(7L, 7L);
  }

  /** The look may have read what was there before the damage. */
  @Test
  void whatIsAddedWhileItIsLookedAtIsLookedAtOnceMore() {
    damages.add(7);
    damages.add(7);
    damages.verified(7, false);
    assertThat(lookedAt).containsExactly(7L, 7L);
    damages.verified(7, true);
    assertThat(damages.take()).isEqualTo(OptionalLong.of(7));
  }
}
