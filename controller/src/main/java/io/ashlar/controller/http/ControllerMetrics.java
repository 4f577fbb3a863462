package io.ashlar.controller.http;

import io.ashlar.controller.failover.FenceObserver;
import io.ashlar.controller.nodes.NodeDirectory;
import io.ashlar.controller.nodes.NodeStatus;
import io.ashlar.controller.nodes.VolumeHealthView;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.csi.server.CallObserver;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** What the controller counts. Safe to call from any thread. */
public final class ControllerMetrics implements CallObserver, FenceObserver {
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Timer fences =
      Timer.builder("ashlar.fence")
          .description("Fences that hold, and how long they took")
          .register(registry);
  private final MultiGauge inSync =
      MultiGauge.builder("ashlar.volume.copies.in.sync")
          .description("In-sync replicas of a volume on reachable nodes")
          .register(registry);
  private final MultiGauge wanted =
      MultiGauge.builder("ashlar.volume.copies.wanted")
          .description("Copies that a volume should have")
          .register(registry);
  private final MultiGauge size =
      MultiGauge.builder("ashlar.volume.size.bytes")
          .description("Size of a volume")
          .register(registry);

  private final MultiGauge healthy =
      MultiGauge.builder("ashlar.volume.healthy")
          .description("1 unless a volume is degraded, blocked or has a fault")
          .register(registry);
  private final VolumeHealthView health;
  private volatile List<VolumeRecord> volumes = List.of();

  public ControllerMetrics(NodeDirectory nodes) {
    health = new VolumeHealthView(nodes);
    Gauge.builder("ashlar.nodes", nodes, directory -> directory.all().size())
        .description("Registered nodes")
        .register(registry);
    Gauge.builder("ashlar.nodes.reachable", nodes, ControllerMetrics::reachable)
        .description("Nodes that were heard of lately")
        .register(registry);
  }

  private static long reachable(NodeDirectory nodes) {
    return nodes.all().stream().filter(NodeStatus::reachable).count();
  }

  /** Exports the feature level and the number of unreadable records. */
  public void showMetadata(Supplier<Number> featureLevel, Supplier<Number> unreadableRecords) {
    Gauge.builder("ashlar.cluster.feature.level", featureLevel)
        .description("Cluster feature level in force")
        .register(registry);
    Gauge.builder("ashlar.records.unreadable", unreadableRecords)
        .description("Records of the metadata store that cannot be decoded")
        .register(registry);
  }

  /** Whether this controller does the work that one of them does; asked with every scrape. */
  public void showLeadership(BooleanSupplier leads) {
    Gauge.builder("ashlar.leader", leads, asked -> asked.getAsBoolean() ? 1 : 0)
        .description("1 at the controller that leads")
        .strongReference(true) // nobody else keeps it
        .register(registry);
  }

  @Override
  public void finished(String method, String code, Duration took) {
    Timer.builder("ashlar.csi.call")
        .description("CSI calls by method and code")
        .tags("method", method, "code", code)
        .publishPercentileHistogram()
        .register(registry)
        .record(took);
  }

  @Override
  public void fenced(Duration took) {
    fences.record(took);
  }

  /** The volumes as they are now; those that are gone lose their series. */
  public void showVolumes(List<VolumeRecord> current) {
    volumes = current;
  }

  private void register(List<VolumeRecord> volumes) {
    inSync.register(rows(volumes, record -> health.of(record).available()), true);
    healthy.register(rows(volumes, record -> health.of(record).abnormal() ? 0 : 1), true);
    wanted.register(rows(volumes, record -> record.spec().copies()), true);
    size.register(rows(volumes, record -> record.spec().sizeBytes()), true);
  }

  /** One figure of a volume. */
  @FunctionalInterface
  private interface Figure {
    long of(VolumeRecord record);
  }

  private static List<Row<?>> rows(List<VolumeRecord> volumes, Figure figure) {
    return volumes.stream()
        .<Row<?>>map(record -> Row.of(Tags.of("volume", record.id().value()), figure.of(record)))
        .toList();
  }

  /** In Prometheus' text format. */
  public synchronized String scrape() {
    register(volumes);
    return registry.scrape();
  }
}
