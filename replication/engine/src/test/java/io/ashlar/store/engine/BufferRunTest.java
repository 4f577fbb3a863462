package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Some seeds of {@link BufferRun}; {@link StoreMain} runs more. */
final class BufferRunTest {
  @Test
  @Tag("slow")
  void everyStateOfTheBufferShowsEveryWrite() {
    Set<BufferRun.Reached> reached = EnumSet.noneOf(BufferRun.Reached.class);
    for (long seed = 1; seed <= 60; seed++) {
      try {
        reached.addAll(BufferRun.run(seed));
      } catch (AssertionError | RuntimeException failure) {
        throw new AssertionError("seed " + seed, failure);
      }
    }
    assertThat(reached).containsExactly(BufferRun.Reached.values());
  }
}
