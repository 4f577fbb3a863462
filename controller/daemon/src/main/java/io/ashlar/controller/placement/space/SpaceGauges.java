package io.ashlar.controller.placement.space;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The series on the space that rebuilds lack. Not thread-safe. */
public final class SpaceGauges {
  private final SpaceView space;
  private final BooleanSupplier livenessKnown;
  private final MultiGauge missing;
  private final MultiGauge afterLoss;

  public SpaceGauges(MeterRegistry registry, SpaceView space, BooleanSupplier livenessKnown) {
    this.space = space;
    this.livenessKnown = livenessKnown;
    missing =
        MultiGauge.builder("ashlar.rebuild.missing.bytes")
            .description("Free space that is missing to rebuild all replicas now")
            .register(registry);
    afterLoss =
        MultiGauge.builder("ashlar.rebuild.forecast.missing.bytes")
            .description("Free space that would be missing to rebuild this node or zone")
            .register(registry);
  }

  /** Exports nothing while a controller that has just started knows only old pool sizes. */
  public void update() {
    List<Row<?>> now = new ArrayList<>();
    List<Row<?>> losses = new ArrayList<>();
    if (livenessKnown.getAsBoolean()) {
      now.add(Row.of(Tags.empty(), space.plan().missingBytes()));
      Forecast forecast = space.forecast();
      forecast.nodes().forEach(loss -> losses.add(row("node", loss)));
      forecast.zones().forEach(loss -> losses.add(row("zone", loss)));
    }
    missing.register(now, true);
    afterLoss.register(losses, true);
  }

  private static Row<?> row(String kind, Forecast.Loss loss) {
    return Row.of(Tags.of("kind", kind, "name", loss.name()), loss.missingBytes());
  }
}
