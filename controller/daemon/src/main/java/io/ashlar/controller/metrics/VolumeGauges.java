package io.ashlar.controller.metrics;

import io.ashlar.controller.directory.VolumeHealthView;
import io.ashlar.controller.state.Comparison;
import io.ashlar.controller.state.HealthReport;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSummary.State;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The leader's series on the size and health of volumes. Not thread-safe. */
final class VolumeGauges {
  private record Volume(VolumeRecord record, HealthReport health) {
    Tags tags() {
      return Tags.of("volume", record.id().value());
    }
  }

  private final MeterRegistry registry;
  private final VolumeHealthView health;
  private final Map<MultiGauge, Function<Volume, Stream<Row<?>>>> gauges = new HashMap<>();

  VolumeGauges(MeterRegistry registry, VolumeHealthView health) {
    this.registry = registry;
    this.health = health;
    perVolume(
        "ashlar.volume.copies.in.sync",
        "In-sync replicas on reachable nodes",
        it -> it.health().available());
    perVolume(
        "ashlar.volume.copies.wanted",
        "Desired replicas, including the first",
        it -> it.record().spec().copies());
    perVolume("ashlar.volume.size.bytes", "Provisioned size", it -> it.record().spec().sizeBytes());
    perVolume(
        "ashlar.volume.healthy",
        "1 unless the volume is degraded, blocked or incomplete, or has a fault",
        it -> it.health().isUnhealthy() ? 0 : 1);
    perVolume(
        "ashlar.volume.replicas.identical.timestamp.seconds",
        "When a comparison last found the in-sync replicas identical; 0 until one has",
        it -> Comparison.of(it.record()).last().identicalMillis() / 1000);
    define(
        "ashlar.volume.problem",
        "1 while the volume has this problem, otherwise absent",
        it -> problems(it.health()).map(problem -> Row.of(it.tags().and("problem", problem), 1)));
  }

  private static Stream<String> problems(HealthReport health) {
    boolean abnormalState = health.impaired() || health.state() == State.FENCING;
    return Stream.concat(
        abnormalState ? Stream.of(health.state().text()) : Stream.empty(),
        health.faults().stream().map(fault -> fault.kind().reason()));
  }

  private void perVolume(String name, String help, ToLongFunction<Volume> value) {
    define(name, help, it -> Stream.of(Row.of(it.tags(), value.applyAsLong(it))));
  }

  private void define(String name, String help, Function<Volume, Stream<Row<?>>> rows) {
    gauges.put(MultiGauge.builder(name).description(help).register(registry), rows);
  }

  /** Replaces all series. */
  void update(List<VolumeRecord> records) {
    List<Volume> volumes = records.stream().map(it -> new Volume(it, health.of(it))).toList();
    gauges.forEach((gauge, rows) -> gauge.register(volumes.stream().flatMap(rows).toList(), true));
  }
}
