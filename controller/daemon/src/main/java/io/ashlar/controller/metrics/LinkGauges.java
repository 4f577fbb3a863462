package io.ashlar.controller.metrics;

import io.ashlar.controller.directory.NodeDirectory;
import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.network.LinkGraph;
import io.ashlar.network.LinkQuality;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The nodes' link reports, and the controller's conclusion from them. */
final class LinkGauges {
  private final NodeDirectory nodes;
  private final MultiGauge atFault;
  private final Map<MultiGauge, ToDoubleFunction<LinkQuality>> perLink = new HashMap<>();

  LinkGauges(MeterRegistry registry, NodeDirectory nodes) {
    this.nodes = nodes;
    atFault =
        gauge(
            registry, "ashlar.node.link.at.fault", "1 if failing links are attributed to the node");
    perLink.put(
        gauge(registry, "ashlar.link.up", "1 if the peer accepts connections and full-size frames"),
        link -> link.isBroken() ? 0 : 1);
    perLink.put(
        gauge(registry, "ashlar.link.loss.ratio", "Share of recent probe packets that were lost"),
        LinkQuality::loss);
    perLink.put(
        gauge(registry, "ashlar.link.round.trip.seconds", "Round-trip time of the latest probe"),
        link -> link.roundTripMicros() / 1e6);
    perLink.put(
        gauge(registry, "ashlar.link.outages", "Outages in the last five minutes"),
        link -> link.outageAges().size());
  }

  private static MultiGauge gauge(MeterRegistry registry, String name, String description) {
    return MultiGauge.builder(name).description(description).register(registry);
  }

  void update() {
    List<NodeStatus> all = nodes.all();
    LinkGraph links = nodes.connectivity().links();
    atFault.register(
        all.stream()
            .<MultiGauge.Row<?>>map(
                it -> MultiGauge.Row.of(Tags.of("node", it.id().value()), it.cutOff() ? 1 : 0))
            .toList(),
        true);
    perLink.forEach((gauge, value) -> {
      List<MultiGauge.Row<?>> rows = new ArrayList<>();
      for (NodeStatus node : all) {
        links
            .reportedBy(node.id())
            .forEach((peer, link) ->
                rows.add(
                    MultiGauge.Row.of(
                        Tags.of("node", node.id().value(), "peer", peer.value()),
                        value.applyAsDouble(link))));
      }
      gauge.register(rows, true);
    });
  }
}
