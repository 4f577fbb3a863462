package io.ashlar.controller.protection.mirror;

import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The lag and condition of mirrors. */
public final class MirrorMetrics {
  private final Mirrors mirrors;
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final MultiGauge lag =
      gauge(
          "ashlar.mirror.lag.seconds",
          "Age of the instant that all standbys of a mirror hold; NaN without one");
  private final MultiGauge overdue =
      gauge(
          "ashlar.mirror.overdue.seconds",
          "Time by which a mirror's lag exceeds what its source's backup interval allows");
  private final MultiGauge stuck =
      gauge("ashlar.mirror.stuck", "1 if a mirror cannot follow its source or change its role");
  private final MultiGauge primary =
      gauge("ashlar.mirror.primary", "1 if a mirror is primary in this cluster");

  public MirrorMetrics(Mirrors mirrors) {
    this.mirrors = mirrors;
  }

  private MultiGauge gauge(String name, String description) {
    return MultiGauge.builder(name).description(description).register(registry);
  }

  /** In Prometheus' text format. */
  public synchronized String scrape() {
    List<MirrorStatus> all = mirrors.list();
    show(lag, all, it -> it.lag().map(age -> (double) age.toSeconds()).orElse(Double.NaN));
    show(overdue, all, it -> it.overdue().toSeconds());
    show(stuck, all, it -> it.mirror().stuck() ? 1 : 0);
    show(primary, all, it -> it.state() == MirrorStatus.State.PRIMARY ? 1 : 0);
    return registry.scrape();
  }

  private static void show(
      MultiGauge gauge, List<MirrorStatus> all, ToDoubleFunction<MirrorStatus> value) {
    gauge.register(
        all.stream()
            .<Row<?>>map(it ->
                Row.of(
                    Tags.of("mirror", it.name(), "namespace", it.mirror().spec().namespace()),
                    value.applyAsDouble(it)))
            .toList(),
        true);
  }
}
