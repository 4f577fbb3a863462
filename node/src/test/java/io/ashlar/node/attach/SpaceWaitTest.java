package io.ashlar.node.attach;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SpaceWaitTest {
  private final List<Runnable> timers = new ArrayList<>();
  private long seconds;
  private int retries;
  private final SpaceWait wait =
      new SpaceWait(() -> seconds * 1_000_000_000L, (_, task) -> timers.add(task));

  private boolean deferAt(long time) {
    seconds = time;
    return wait.defer(() -> retries++);
  }

  @Test
  void writesShareOneRetry() {
    assertThat(deferAt(0) && deferAt(1)).isTrue();
    timers.removeFirst().run();
    assertThat(retries).isEqualTo(1);
    assertThat(timers).isEmpty();
    assertThat(deferAt(1)).isTrue();
    assertThat(timers).hasSize(1);
  }

  @Test
  void anApplicationWaitsForADay() {
    for (int time = 0; time < 86_400; time++) {
      assertThat(deferAt(time) && wait.isWaiting()).isTrue();
    }
    seconds += 2;
    assertThat(wait.isWaiting()).isFalse();
  }

  @Test
  void theTimeoutOfAToolEndsWithIt() {
    wait.limit(true);
    for (int time = 0; time <= 45; time++) {
      deferAt(time);
    }
    assertThat(deferAt(46)).isFalse();
    wait.limit(false);
    assertThat(deferAt(46)).isTrue();
  }

  @Test
  void afterTheTimeoutWritesOfAToolFailUntilTheShortageEnds() {
    wait.limit(true);
    for (int time = 0; time < 45; time++) {
      assertThat(deferAt(time)).isTrue();
    }
    assertThat(deferAt(45)).isFalse();
    assertThat(deferAt(80)).isFalse();
    assertThat(deferAt(125)).isTrue();
  }

  @Test
  void eachShortageGetsTheWholeTimeout() {
    wait.limit(true);
    assertThat(deferAt(0)).isTrue();
    for (int time = 30; time < 75; time++) {
      assertThat(deferAt(time)).isTrue();
    }
  }
}
