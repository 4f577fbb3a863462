package io.ashlar.controller;

import io.ashlar.controller.ControllerConfig.BackendConfig;
import io.ashlar.controller.api.ApiContext;
import io.ashlar.controller.api.ApiServer;
import io.ashlar.controller.api.ClusterStatus;
import io.ashlar.controller.backup.BackupContext;
import io.ashlar.controller.backup.BackupLoops;
import io.ashlar.controller.backup.Catalog;
import io.ashlar.controller.backup.CsiBackups;
import io.ashlar.controller.csi.ControllerService;
import io.ashlar.controller.csi.GroupControllerService;
import io.ashlar.controller.csi.SnapshotMetadataService;
import io.ashlar.controller.csi.StatusMapper;
import io.ashlar.controller.csi.VolumeWaits;
import io.ashlar.controller.csi.VolumeWork;
import io.ashlar.controller.failover.Fencer;
import io.ashlar.controller.http.ControllerMetrics;
import io.ashlar.controller.keys.WrappingKeys;
import io.ashlar.controller.nodes.CertificatesService;
import io.ashlar.controller.nodes.ClusterIdentity;
import io.ashlar.controller.nodes.ControlServer;
import io.ashlar.controller.nodes.Controllers;
import io.ashlar.controller.nodes.GrpcNodeAgents;
import io.ashlar.controller.nodes.NodeDirectory;
import io.ashlar.controller.nodes.NodesService;
import io.ashlar.controller.nodes.Trust;
import io.ashlar.controller.nodes.VolumesService;
import io.ashlar.controller.orchestrator.Events;
import io.ashlar.controller.orchestrator.Orchestrator;
import io.ashlar.controller.placement.Placement;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.reconcile.VolumeReconciler;
import io.ashlar.controller.share.ShareDirectoryService;
import io.ashlar.controller.state.ControllerRecord;
import io.ashlar.controller.store.ClusterStore;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.controller.store.StoreClock;
import io.ashlar.controller.telemetry.ControllerReports;
import io.ashlar.controller.telemetry.NodeStats;
import io.ashlar.controller.upgrade.FeatureGate;
import io.ashlar.controller.upgrade.FeatureNegotiation;
import io.ashlar.csi.server.CallInterceptor;
import io.ashlar.csi.server.CallObserver;
import io.ashlar.csi.server.CsiServer;
import io.ashlar.csi.server.IdentityService;
import io.ashlar.env.Clock;
import io.ashlar.env.Rng;
import io.ashlar.http.HttpEndpoint;
import io.ashlar.model.FeatureLevel;
import io.ashlar.tls.Tls;
import io.grpc.BindableService;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running controller: its parts, wired; closed in reverse order. */
public final class Controller implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Controller.class);

  /**
   * Less than a connection may take in a crowd; clients repeat the request, which joins the work.
   */
  private static final Duration API_WAIT = Duration.ofSeconds(2);

  private static final Duration TICK = Duration.ofSeconds(1);

  private final Deque<AutoCloseable> parts = new ArrayDeque<>();
  private final AtomicBoolean ready = new AtomicBoolean();
  private final Clock clock = System::nanoTime;

  /** Identities come from here: they must not meet again in another process. */
  private final Rng rng = Rng.of(new SecureRandom());

  private ControlServer control;
  private HttpEndpoint http;
  private ApiServer api;

  private Controller() {}

  /**
   * Serves from now on.
   *
   * @throws IOException if a socket or port cannot be bound or the state folder not be made
   */
  public static Controller start(ControllerConfig config) throws IOException {
    Controller controller = new Controller();
    try {
      controller.open(config);
      return controller;
    } catch (IOException | RuntimeException failed) {
      controller.close();
      throw failed;
    }
  }

  private <T extends AutoCloseable> T part(T part) {
    parts.push(part);
    return part;
  }

  private void open(ControllerConfig config) throws IOException {
    log.info("controller starts version={} config={}", version(), config);
    Backend backend = part(backend(config));
    ClusterStore store = backend.store();
    FeatureGate features = new FeatureGate(store);
    StoreClock storeClock = part(new StoreClock(store)).start();
    Metadata metadata = part(new Metadata(store, storeClock, features::reached));
    metadata.loadCaches(clock);
    NodeDirectory nodes =
        new NodeDirectory(
            metadata.nodes,
            clock,
            config.times().nodeSilence(),
            config.times().replaceGrace(),
            backend.orchestrator().map(Orchestrator::machines));
    Optional<Trust> trust = backend.trust();
    Optional<Tls> tls = trust.map(it -> part(new OwnCertificate(it.authority())).tls());
    GrpcNodeAgents agents = part(new GrpcNodeAgents(nodes, config.times().agentTimeout(), tls));
    Cluster cluster =
        new Cluster(
            metadata.volumes,
            metadata.graves,
            storeClock,
            nodes,
            agents,
            new Placement(config.space()),
            rng);
    ControllerMetrics metrics = new ControllerMetrics(nodes);
    metrics.showSpace(cluster.space().view());
    metrics.showMetadata(features::level, () -> metadata.unreadable().size());
    FeatureNegotiation negotiation =
        new FeatureNegotiation(
            features,
            metadata.nodes,
            metadata.controllers,
            config.backend().self(),
            config.automation().maxFeatureLevel());
    Periodic periodic = part(new Periodic());
    periodic.every(TICK, "caches", metadata::reloadStaleCaches);
    periodic.every(TICK.multipliedBy(2), "feature-level", negotiation::step);
    NodeStats stats = new NodeStats(agents::channelTo);
    Supervision supervision = new Supervision(cluster, backend, stats, config.automation(), clock);
    supervision.observe(periodic);
    Supplier<List<String>> controllers = controllers(config, metadata);
    NodesService nodesService =
        new NodesService(
            nodes,
            storeClock,
            new ClusterIdentity(store, rng::nextLong),
            controllers,
            Optional.of(features),
            supervision.rollouts()::notReadyReason,
            key -> metadata.volumes.cached().get(key).map(Versioned::value));
    Leadership leadership = leadership(config, cluster, supervision, metrics);
    part(backend.election().stand(leadership));
    WrappingKeys keys =
        part(new IntegrationTasks(config, backend, cluster, leadership::leads)).keys();
    VolumeWork work =
        new VolumeWork(
            cluster,
            leadership,
            part(new VolumeWaits(metadata.volumes)),
            backend.claims(),
            config.times().callWait(),
            config.keyFile(),
            keys);
    ControllerReports reports =
        part(
            new ControllerReports(
                supervision.eventLog(),
                leadership::problems,
                () -> peers(config, controllers.get()),
                tls));
    BackupContext backups =
        new BackupContext(
            work,
            part(new Catalog(store, features::reached)),
            agents::channelTo,
            backend.backupEnvironment(),
            new Events(Optional.of(supervision.eventLog())));
    BackupLoops backupLoops = startBackups(backups, leadership);
    StatusMapper status = new StatusMapper();
    control =
        part(
            new ControlServer(
                config.controlListen().address(),
                tls,
                services(nodesService, reports, trust, cluster, keys),
                new CallInterceptor(status, CallObserver.NONE)));
    http =
        part(
            new HttpEndpoint(
                config.httpListen().address(),
                () -> metrics.scrape() + backupLoops.scrape(),
                ready::get));
    part(new CsiServer(
            config.csiEndpoint(),
            List.of(
                new IdentityService(version(), ready::get),
                new ControllerService(work, Optional.of(new CsiBackups(backups))),
                new GroupControllerService(work),
                new SnapshotMetadataService(work)),
            new CallInterceptor(status, metrics)))
        .start();
    Files.createDirectories(config.api().socket().getParent());
    ApiContext context =
        new ApiContext(
            work.waiting(API_WAIT),
            trust,
            () -> status(features, negotiation, metadata),
            agents::channelTo,
            stats,
            reports,
            backend.orchestrator().map(Orchestrator::claims),
            backend.claimUsers(),
            backups.waiting(API_WAIT));
    api =
        part(
            new ApiServer(
                context, backend.authenticator(), config.api().socket(), config.api().remote()));
    periodic.every(Duration.ofMinutes(10), "api-certificate", api::reloadCertificate);
    ready.set(true);
    log.info(
        "controller ready control={} http={} api={}",
        control.port(),
        http.port(),
        config.api().socket());
  }

  private BackupLoops startBackups(BackupContext backups, Leadership leadership) {
    BackupLoops loops = part(new BackupLoops(backups, leadership::leads));
    Periodic periodic = part(new Periodic());
    periodic.every(
        TICK,
        "backup-caches",
        () -> backups.catalog().refresh(clock, backups.work().cluster().clock().age().era()));
    periodic.every(TICK, "backups", loops::scan);
    periodic.every(TICK.multipliedBy(30), "backup-metrics", loops::refreshMetrics);
    return loops;
  }

  private static ClusterStatus status(
      FeatureGate features, FeatureNegotiation negotiation, Metadata metadata) {
    return new ClusterStatus(
        version(),
        features.level(),
        FeatureLevel.SUPPORTED,
        negotiation.waitingFor(),
        metadata.unreadable().stream()
            .map(record -> new ClusterStatus.Unreadable(record.name(), record.reason()))
            .toList());
  }

  private static List<BindableService> services(
      NodesService nodes,
      ControllerReports reports,
      Optional<Trust> trust,
      Cluster cluster,
      WrappingKeys keys) {
    List<BindableService> services = new ArrayList<>();
    services.add(nodes);
    services.add(reports);
    services.add(new ShareDirectoryService(cluster));
    services.add(
        new VolumesService(cluster.volumes(), cluster.nodes(), cluster.clock(), keys.cluster()));
    trust
        .map(it -> new CertificatesService(it.authority(), it.tokens(), Instant::now))
        .ifPresent(services::add);
    return services;
  }

  private static Backend backend(ControllerConfig config) throws IOException {
    return switch (config.backend()) {
      case BackendConfig.Embedded embedded -> new EmbeddedBackend(embedded);
      case BackendConfig.Etcd etcd -> new EtcdBackend(etcd);
      case BackendConfig.Kubernetes kubernetes ->
          new KubernetesBackend(
              kubernetes,
              config.automation().drainGuardTemplate(),
              config.integrations().clusterKeySecret());
    };
  }

  private Leadership leadership(
      ControllerConfig config,
      Cluster cluster,
      Supervision supervision,
      ControllerMetrics metrics) {
    VolumeReconciler reconciler =
        new VolumeReconciler(
            cluster, clock, config.times().repairDelay(), config.times().replaceGrace());
    Fencer fencer = new Fencer(cluster, clock, metrics);
    Leadership leadership =
        new Leadership(
            () -> new Leading(cluster, reconciler, fencer, supervision, metrics::showVolumes));
    metrics.showLeadership(leadership::leads);
    cluster.nodes().onReturn(node -> leadership.sweepSoon());
    return leadership;
  }

  /** Where nodes find all controllers, if there may be several. */
  private Supplier<List<String>> controllers(ControllerConfig config, Metadata metadata) {
    Optional<String> name = config.backend().self();
    if (name.isEmpty()) {
      return List::of;
    }
    ControllerRecord self = new ControllerRecord(name.get(), config.controlListen().toString(), 1);
    Controllers controllers = part(new Controllers(metadata.controllers, self, clock));
    return controllers.start()::addresses;
  }

  private static List<String> peers(ControllerConfig config, List<String> controllers) {
    return controllers.stream()
        .filter(it -> !it.equals(config.controlListen().toString()))
        .toList();
  }

  private static String version() {
    String version = Controller.class.getPackage().getImplementationVersion();
    return version == null ? "dev" : version;
  }

  /** Port that nodes call. */
  public int controlPort() {
    return control.port();
  }

  public int httpPort() {
    return http.port();
  }

  /** Of the API over the network; 0 if it is not served there. */
  public int apiPort() {
    return api.port();
  }

  @Override
  public void close() {
    ready.set(false);
    while (!parts.isEmpty()) {
      AutoCloseable part = parts.pop();
      try {
        part.close();
      } catch (Exception failed) {
        log.warn("closing failed part={}", part.getClass().getSimpleName(), failed);
      }
    }
    log.info("controller ended");
  }
}
