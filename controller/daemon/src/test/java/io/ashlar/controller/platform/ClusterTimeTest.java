package io.ashlar.controller.platform;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.env.Rng;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class ClusterTimeTest {
  private static final long START = 1_767_225_600_000L;
  private static final long MONTH = Duration.ofDays(30).toMillis();

  private long elapsed;
  private long error;
  private final ClusterTime time =
      new ClusterTime(
          new Platform() {
            @Override
            public long nanos() {
              return elapsed * 1_000_000;
            }

            @Override
            public long epochMillis() {
              return START + elapsed + error;
            }

            @Override
            public Rng rng() {
              throw new UnsupportedOperationException();
            }

            @Override
            public Platform.Task after(Duration delay, String name, Runnable task) {
              throw new UnsupportedOperationException();
            }

            @Override
            public <T> List<T> concurrently(List<Supplier<T>> calls, Predicate<T> enough) {
              throw new UnsupportedOperationException();
            }
          });

  private void heartbeats(long... errors) {
    for (int node = 0; node < errors.length; node++) {
      time.report(new NodeId("node" + node), START + elapsed + errors[node]);
    }
  }

  @Test
  void theNodesOutvoteTheController() {
    heartbeats(0, 0, 0);
    error = MONTH;
    assertThat(time.epochMillis()).isEqualTo(START);
    assertThat(time.disagreement().orElseThrow())
        .contains("720 hours ahead of that of 3 of 3 nodes");
    error = 0;
    assertThat(time.disagreement()).isEmpty();
  }

  @Test
  void oneWrongNodeOfThreeChangesNothing() {
    heartbeats(0, MONTH, 0);
    assertThat(time.epochMillis()).isEqualTo(START);
    assertThat(time.disagreement()).isEmpty();
  }

  @Test
  void aTiePausesExpiryUntilItEnds() {
    heartbeats(0);
    heartbeats(MONTH);
    assertThat(time.epochMillis()).isEqualTo(START);
    assertThat(time.disagreement()).isPresent();
    heartbeats(0);
    assertThat(time.disagreement()).isEmpty();
  }

  @Test
  void aJumpOfAllClocksIsDoubtedForAnHour() {
    heartbeats(0);
    heartbeats(-MONTH);
    assertThat(time.disagreement()).isPresent();
    error = -MONTH;
    assertThat(time.disagreement().orElseThrow()).contains("jumped");
    assertThat(time.latestMillis()).isEqualTo(START);
    elapsed += Duration.ofHours(1).toMillis();
    assertThat(time.disagreement()).isEmpty();
  }
}
