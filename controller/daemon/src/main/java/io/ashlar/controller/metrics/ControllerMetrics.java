package io.ashlar.controller.metrics;

import io.ashlar.controller.attachment.failover.FenceObserver;
import io.ashlar.controller.directory.NodeDirectory;
import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.directory.VolumeHealthView;
import io.ashlar.controller.directory.trust.CertificateExpiry;
import io.ashlar.controller.placement.space.SpaceGauges;
import io.ashlar.controller.placement.space.SpaceView;
import io.ashlar.controller.state.ClaimState;
import io.ashlar.controller.state.Share;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.status.DependencyFindings;
import io.ashlar.controller.status.operation.Operation;
import io.ashlar.csi.server.CallObserver;
import io.ashlar.http.VolumeLabels;
import io.ashlar.http.VolumeLabels.Claim;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** What the controller counts. Safe to call from any thread. */
public final class ControllerMetrics implements CallObserver, FenceObserver {
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Timer fences =
      Timer.builder("ashlar.fence").description("Duration of completed fences").register(registry);
  private final MultiGauge nodeReachable =
      MultiGauge.builder("ashlar.node.reachable")
          .description("1 if this controller has a recent heartbeat of the node")
          .register(registry);
  private final MultiGauge unreachablePeers =
      MultiGauge.builder("ashlar.node.unreachable.peers")
          .description("Live nodes that this one needs and cannot reach over the storage network")
          .register(registry);
  private final MultiGauge certificateExpiry =
      MultiGauge.builder("ashlar.certificate.expiry")
          .baseUnit("seconds")
          .description("Time until a certificate expires")
          .register(registry);
  private volatile Supplier<List<CertificateExpiry>> certificates = List::of;
  private final MultiGauge dependencyProblem =
      MultiGauge.builder("ashlar.dependency.problem")
          .description("1 while a dependency is slow, hangs or fails, with the code of its finding")
          .register(registry);
  private volatile Supplier<List<DependencyFindings.Observed>> dependencies = List::of;
  private final MultiGauge stalledOperations =
      MultiGauge.builder("ashlar.operation.stalled")
          .description("1 while an operation has made no progress for five minutes")
          .register(registry);
  private volatile Supplier<List<Operation>> stalls = List::of;
  private final NodeDirectory nodes;
  private final VolumeGauges volumeGauges;
  private final LinkGauges linkGauges;
  private volatile List<VolumeRecord> volumes = List.of();
  private Optional<SpaceGauges> spaceGauges = Optional.empty();

  public ControllerMetrics(NodeDirectory nodes) {
    this.nodes = nodes;
    linkGauges = new LinkGauges(registry, nodes);
    volumeGauges = new VolumeGauges(registry, new VolumeHealthView(nodes));
    Gauge.builder("ashlar.nodes", nodes, directory -> directory.all().size())
        .description("Registered nodes")
        .register(registry);
    Gauge.builder("ashlar.nodes.reachable", nodes, ControllerMetrics::reachable)
        .description("Nodes with a recent heartbeat")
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

  /** Exports the time that certificates have left. */
  public void showCertificates(Supplier<List<CertificateExpiry>> expiries) {
    certificates = expiries;
  }

  private static Row<?> timeLeft(CertificateExpiry expiry) {
    return Row.of(
        Tags.of("certificate", expiry.kind().text(), "node", expiry.node()),
        Duration.between(Instant.now(), expiry.time()).toSeconds());
  }

  /** Exports the problems that this controller and the nodes observe. */
  public void showDependencies(Supplier<List<DependencyFindings.Observed>> problems) {
    dependencies = problems;
  }

  /** Exports the operations that make no progress. */
  public void showStalls(Supplier<List<Operation>> operations) {
    stalls = operations;
  }

  /** Exports the space that rebuilds lack. */
  public synchronized void showSpace(SpaceView space) {
    spaceGauges = Optional.of(new SpaceGauges(registry, space, nodes::isLivenessKnown));
  }

  /** Whether this controller does the work that one of them does; asked with every scrape. */
  public void showLeadership(BooleanSupplier leads) {
    Gauge.builder("ashlar.leader", leads, asked -> asked.getAsBoolean() ? 1 : 0)
        .description("1 on the leading controller")
        .strongReference(true) // nobody else keeps it
        .register(registry);
  }

  @Override
  public void finished(String method, String code, Duration took) {
    Timer.builder("ashlar.csi.call")
        .description("CSI call latency")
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

  private static Row<?> reachability(NodeStatus node) {
    return Row.of(Tags.of("node", node.id().value()), node.reachable() ? 1 : 0);
  }

  /** A compute-only node needs its peers only while it uses a volume. */
  private Row<?> unreachablePeers(NodeStatus node, List<VolumeRecord> current) {
    int count =
        nodes
            .connectivity()
            .brokenLinks()
            .getOrDefault(node.id(), Collections.emptySortedSet())
            .size();
    boolean idle =
        count > 0
            && node.computeOnly()
            && current.stream()
                .noneMatch(
                    it -> it.usedBy(node.id()) || Share.of(it).client(node.id()).isPresent());
    return Row.of(Tags.of("node", node.id().value()), idle ? 0 : count);
  }

  /** In Prometheus' text format. */
  public synchronized String scrape() {
    List<VolumeRecord> current = volumes;
    volumeGauges.update(current);
    linkGauges.update();
    spaceGauges.ifPresent(SpaceGauges::update);
    certificateExpiry.register(
        certificates.get().stream().map(ControllerMetrics::timeLeft).toList(), true);
    dependencyProblem.register(
        dependencies.get().stream()
            .map(it ->
                Tags.of("code", it.code().text(), "node", it.node(), "name", it.problem().name()))
            .distinct()
            .<Row<?>>map(it -> Row.of(it, 1))
            .toList(),
        true);
    stalledOperations.register(
        stalls.get().stream()
            .<Row<?>>map(
                it -> Row.of(Tags.of("operation", it.id(), "phase", it.status().phase()), 1))
            .toList(),
        true);
    nodeReachable.register(
        nodes.all().stream().map(ControllerMetrics::reachability).toList(), true);
    unreachablePeers.register(
        nodes.all().stream().map(it -> unreachablePeers(it, current)).toList(), true);
    Map<String, ClaimState> claims = new HashMap<>();
    current.forEach(it -> it.spec().claim().ifPresent(claim -> claims.put(it.id().value(), claim)));
    return VolumeLabels.add(
        registry.scrape(),
        id -> Optional.ofNullable(claims.get(id)).map(it -> new Claim(it.namespace(), it.name())));
  }
}
