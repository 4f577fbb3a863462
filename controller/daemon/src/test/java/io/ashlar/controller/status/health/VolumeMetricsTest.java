package io.ashlar.controller.status.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.metrics.ControllerMetrics;
import io.ashlar.controller.replica.CopyBench;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.FailureMode;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the reconcilers tell of volumes, while somebody reads it. */
final class VolumeMetricsTest {
  private static final int READS = 3_000;

  @TempDir Path folder;

  @Test
  void seriesAreReadWhileTheyAreReplaced() {
    try (CopyBench bench = new CopyBench(folder)) {
      bench.hear(1, 2, 3);
      bench.createDegraded(FailureMode.SOFT);
      List<VolumeRecord> volumes = List.of(bench.volume().value());
      ControllerMetrics metrics = new ControllerMetrics(bench.cluster.nodes());
      metrics.showVolumes(volumes);
      AtomicBoolean over = new AtomicBoolean();
      CompletableFuture<Void> replacing =
          CompletableFuture.runAsync(() -> {
            while (!over.get()) {
              metrics.showVolumes(volumes);
            }
          });
      for (int i = 0; i < READS; i++) {
        assertThat(metrics.scrape()).contains("ashlar_volume_copies_in_sync{volume=");
      }
      over.set(true);
      replacing.join();
    }
  }
}
