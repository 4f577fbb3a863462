package io.ashlar.controller.status;

import static io.ashlar.controller.placement.space.SpaceBench.GIB;
import static io.ashlar.controller.placement.space.SpaceBench.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.metrics.ControllerMetrics;
import io.ashlar.controller.placement.space.SpaceBench;
import io.ashlar.controller.state.Scheduling;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.VolumeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SpaceFindingsTest {
  @TempDir Path folder;
  private SpaceBench bench;

  @BeforeEach
  void open() {
    bench = new SpaceBench(folder, 3);
  }

  @AfterEach
  void close() {
    bench.close();
  }

  private SpaceFindings findings() {
    bench.pass(Duration.ofSeconds(20));
    return new SpaceFindings(
        bench.cluster().space().view(), bench.cluster().nodes().all(), it -> it.spec().name());
  }

  private Finding only(String code) {
    List<Finding> all = findings().all();
    assertThat(all).extracting(Finding::code).containsExactly(code);
    return all.getFirst();
  }

  private VolumeRecord createTooLargeForTheSpareNode() {
    bench.disk(3).otherBytes = 60 * GIB;
    return bench.create("v", 40, 1, 2);
  }

  @Test
  void aClusterThatCanRebuildHasNone() {
    bench.create("v", 40, 1, 2);
    assertThat(findings().all()).isEmpty();
    bench.disk(2).up = false;
    assertThat(findings().all()).isEmpty();
  }

  @Test
  void missingSpaceIsReportedBeforeAndAfterTheLoss() {
    VolumeId id = createTooLargeForTheSpareNode().id();
    assertThat(only("NoSpaceToRebuild").message()).contains("nodes n1, n2", "10.0 GiB", "1 volume");
    assertThat(findings().isStalled(id)).isFalse();

    bench.disk(2).up = false;
    Finding after = only("RebuildNeedsSpace");
    assertThat(after.message()).contains("10.0 GiB of free space is missing (10.0 GiB on n3)");
    assertThat(after.command()).isEqualTo("ashlar disk add --node n3 DEVICE");
    assertThat(after.volumes()).extracting(Finding.Subject::name).containsExactly("v");
    assertThat(findings().isStalled(id)).isTrue();
  }

  @Test
  void aZoneIsReportedIfOnlyItsNodesTogetherAreTooMuch() throws Exception {
    bench.close();
    bench = new SpaceBench(Files.createDirectory(folder.resolve("zones")), 4);
    IntStream.rangeClosed(1, 4).forEach(it -> bench.disk(it).zone = it <= 2 ? "a" : "b");
    bench.create("v", 30, 1, 3);
    bench.disk(4).otherBytes = 70 * GIB;

    assertThat(only("NoSpaceToRebuild").message()).contains("zone a could not be rebuilt");
  }

  @Test
  void aClusterWithoutASpareNodeIsNotWarnedUntilOneFails() {
    bench.create("v", 1, 1, 2, 3);
    assertThat(only("NoSpareNode").severity()).isEqualTo(Finding.Severity.INFO);

    bench.disk(3).up = false;
    assertThat(only("RebuildNeedsNode").severity()).isEqualTo(Finding.Severity.WARNING);
  }

  @Test
  void aDrainThatCannotCompleteSaysWhy() {
    createTooLargeForTheSpareNode();
    bench.cluster().nodes().schedule(node(2), Scheduling.DRAINING);
    assertThat(findings().all())
        .extracting(Finding::code)
        .containsExactly("RebuildNeedsSpace", "DrainBlocked");

    bench.cluster().nodes().schedule(node(3), Scheduling.CORDONED);
    assertThat(only("DrainBlocked").message()).contains("node n2", "is eligible");
  }

  @Test
  void aResyncThatCannotFinishIsStalled() {
    VolumeId id = bench.create("v", 10, 1, 2).id();
    bench.disk(2).otherBytes = 50 * GIB;
    bench.outdate("v", 2, 60);

    assertThat(findings().all()).extracting(Finding::code).contains("ResyncNeedsSpace");
    assertThat(findings().isStalled(id)).isTrue();
  }

  @Test
  void theMetricsShowTheSameAmounts() {
    createTooLargeForTheSpareNode();
    ControllerMetrics metrics = new ControllerMetrics(bench.cluster().nodes());
    metrics.showSpace(bench.cluster().space().view());
    assertThat(metrics.scrape())
        .contains("ashlar_rebuild_missing_bytes 0.0")
        .contains(
            "ashlar_rebuild_forecast_missing_bytes{kind=\"node\",name=\"n1\"} 1.073741824E10");

    bench.disk(2).up = false;
    bench.pass(Duration.ofSeconds(20));
    assertThat(metrics.scrape()).contains("ashlar_rebuild_missing_bytes 1.073741824E10");
  }
}
