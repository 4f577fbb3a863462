package io.ashlar.node.csi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Who repeats a request joins what runs, and nothing else. */
final class VolumeTasksTest {
  private static final int REPEATS = 3_000;

  @Test
  void theFirstCallerHearsOfAnObstacleAndItsRetryWaits() throws IOException {
    CompletableFuture<Integer> work = new CompletableFuture<>();
    AtomicInteger asked = new AtomicInteger();
    try (VolumeTasks tasks =
        new VolumeTasks(
            Duration.ofHours(1),
            _ -> {
              if (asked.incrementAndGet() == 2) {
                work.complete(7);
              }
              return Optional.of("waits for node3");
            })) {
      assertThatThrownBy(() -> tasks.run("vol-1", "stage", Integer.class, work::join))
          .hasMessage("waits for node3");
      assertThat(tasks.run("vol-1", "stage", Integer.class, work::join)).isEqualTo(7);
    }
  }

  @Test
  void everyCallerHearsOfAnObstacleAtItsDeadline() {
    CompletableFuture<Integer> work = new CompletableFuture<>();
    try (VolumeTasks tasks = new VolumeTasks(Duration.ZERO, _ -> Optional.of("waits for node3"))) {
      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(() -> tasks.run("vol-1", "stage", Integer.class, work::join))
            .hasMessage("waits for node3");
      }
      work.complete(0);
    }
  }

  @Test
  void oneThatHasEndedIsNotJoined() throws IOException {
    AtomicInteger runs = new AtomicInteger();
    try (VolumeTasks tasks = new VolumeTasks(Duration.ofSeconds(10))) {
      for (int i = 1; i <= REPEATS; i++) {
        int answer = tasks.run("vol-1", "the same", Integer.class, runs::incrementAndGet);
        assertThat(answer).isEqualTo(i);
      }
    }
  }
}
