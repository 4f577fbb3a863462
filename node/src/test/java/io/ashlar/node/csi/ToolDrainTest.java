package io.ashlar.node.csi;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ToolDrainTest {
  private static final Duration BRIEFLY = Duration.ofMillis(200);
  private static final Duration PATIENTLY = Duration.ofMinutes(1);

  private final VolumeTasks tasks = new VolumeTasks(PATIENTLY);

  @Test
  void waitsForARunningOperation() {
    CompletableFuture<Object> unmounted = new CompletableFuture<>();
    var _ = tasks.enqueue("volume", "unstage", unmounted::join);
    tasks.close();

    assertThat(ToolDrain.await(tasks, BRIEFLY, false)).isFalse();
    unmounted.complete("done");
    assertThat(ToolDrain.await(tasks, PATIENTLY, false)).isTrue();
  }

  @Test
  void inAContainerWaitsForAToolThatOutlivedItsOperation() throws Exception {
    tasks.close();
    Process tool = new ProcessBuilder("cat").start();
    try {
      assertThat(ToolDrain.await(tasks, BRIEFLY, true)).isFalse();
      assertThat(ToolDrain.await(tasks, PATIENTLY, false)).isTrue();
    } finally {
      tool.destroyForcibly().waitFor();
    }
  }
}
