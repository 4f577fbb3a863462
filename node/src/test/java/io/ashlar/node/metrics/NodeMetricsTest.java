package io.ashlar.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.VolumeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a scrape tells of. */
final class NodeMetricsTest {
  private static final int AN_HOUR = 3_600;

  /** A node sees many volumes come and go, and each has hundreds of lines. */
  @Test
  void aVolumeThatIsNotUsedHereAnyMoreIsForgottenAfterAWhile() {
    NodeMetrics metrics = new NodeMetrics();
    metrics.volume(new VolumeId("vol-1")).fenced();
    metrics.observe(List.of());
    assertThat(metrics.scrape()).contains("ashlar_volume_fences{volume=\"vol-1\"} 1.0");
    for (int second = 0; second < AN_HOUR; second++) {
      metrics.observe(List.of());
    }
    assertThat(metrics.scrape()).doesNotContain("vol-1");
  }

  @Test
  void theStateOfAVolumeEndsWithItsCoordinator() {
    NodeMetrics metrics = new NodeMetrics();
    for (int attachment = 0; attachment < 2; attachment++) {
      metrics.volume(new VolumeId("vol-1")).hasCoordinator();
      metrics.observe(List.of());
      assertThat(metrics.scrape()).contains("in_sync_copies", "resync_left_bytes");
      for (int second = 0; second < 3; second++) {
        metrics.observe(List.of());
      }
      assertThat(metrics.scrape())
          .doesNotContain("in_sync_copies", "ashlar_volume_resync")
          .contains("ashlar_volume_errors");
    }
  }

  @Test
  void aVolumeHasFewSeriesAndTheyGoWithinAMinute() {
    NodeMetrics metrics = new NodeMetrics();
    var _ = metrics.volume(new VolumeId("vol-short"));
    assertThat(metrics.scrape().lines().filter(it -> it.contains("vol-short")))
        .hasSizeBetween(20, 80)
        .noneMatch(it -> it.contains("trim"));
    for (int second = 0; second < 60; second++) {
      metrics.observe(List.of());
    }
    assertThat(metrics.scrape()).doesNotContain("vol-short");
  }
}
