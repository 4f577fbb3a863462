package io.ashlar.node;

import io.ashlar.block.AlignedPool;
import io.ashlar.control.HostPort;
import io.ashlar.csi.server.CallInterceptor;
import io.ashlar.csi.server.CallObserver;
import io.ashlar.csi.server.CsiServer;
import io.ashlar.csi.server.IdentityService;
import io.ashlar.disk.KeptMemory;
import io.ashlar.env.Clock;
import io.ashlar.env.Rng;
import io.ashlar.http.HttpEndpoint;
import io.ashlar.http.VolumeLabels;
import io.ashlar.keys.KeySources;
import io.ashlar.net.DataLoop;
import io.ashlar.net.NettyTransport;
import io.ashlar.node.admin.DisksService;
import io.ashlar.node.agent.ClusterFeatureLevel;
import io.ashlar.node.agent.ControllerClient;
import io.ashlar.node.agent.ControllerRecords;
import io.ashlar.node.agent.EngineEvents;
import io.ashlar.node.agent.Enrolment;
import io.ashlar.node.agent.NodeAgentService;
import io.ashlar.node.agent.NodeStatsService;
import io.ashlar.node.agent.NodeStatus;
import io.ashlar.node.agent.SeenStoreAge;
import io.ashlar.node.agent.VolumeClaims;
import io.ashlar.node.agent.VolumeProblems;
import io.ashlar.node.attach.AttachmentKeys;
import io.ashlar.node.attach.AttachmentNotes;
import io.ashlar.node.attach.Attachments;
import io.ashlar.node.attach.Coordinators;
import io.ashlar.node.attach.LocalAttacher;
import io.ashlar.node.attach.NodeExports;
import io.ashlar.node.attach.VolumeLoop;
import io.ashlar.node.attach.internal.PowerLossService;
import io.ashlar.node.backup.BackupAgentService;
import io.ashlar.node.backup.DataMover;
import io.ashlar.node.csi.CsiNodeOptions;
import io.ashlar.node.csi.NodeService;
import io.ashlar.node.csi.SharedNodeService;
import io.ashlar.node.csi.StatusMapper;
import io.ashlar.node.frontend.fuse.holder.HolderClient;
import io.ashlar.node.frontend.nbd.NbdServer;
import io.ashlar.node.http.NodeMetrics;
import io.ashlar.node.kubelet.KubeletRegistration;
import io.ashlar.node.kubelet.RegistrationOptions;
import io.ashlar.node.loop.DataLoops;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.node.loop.PooledLoop;
import io.ashlar.node.pool.DiskOpening;
import io.ashlar.node.pool.NodeDisks;
import io.ashlar.node.pool.Opening;
import io.ashlar.node.qos.FairScheduler;
import io.ashlar.node.recovery.CatalogService;
import io.ashlar.node.rehearsal.Rehearsal;
import io.ashlar.node.share.NodeShares;
import io.ashlar.node.share.ShareAgentService;
import io.ashlar.runtime.NodePorts;
import io.ashlar.runtime.ReplicaHost;
import io.ashlar.seal.NativeCodecs;
import io.ashlar.store.pool.DiskPool;
import io.ashlar.tls.Tls;
import io.grpc.Server;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires a node together, on the main thread, in the order that resumes I/O soonest after a restart:
 * lock, disks, replication, attachments, then the rest.
 */
final class NodeDaemon implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeDaemon.class);

  private static final Duration HOLDER_TIMEOUT = Duration.ofSeconds(10);

  /** How long the rest of start-up yields the CPU to resuming attachments. */
  private static final Duration RESUME_TIMEOUT = Duration.ofSeconds(2);

  /** How long shutdown waits for the disks; Kubernetes kills the process after 30 s. */
  private static final Duration PARK_TIMEOUT = Duration.ofSeconds(15);

  private static final String VERSION = "0.2.0";

  private final NodeConfig config;
  private final Rng rng = Host.rng();
  private final Clock clock = Host.clock();
  private final StateDir stateDir;
  private final ClusterFeatureLevel level;
  private final DataLoops loops;

  /** The store loop. */
  private final DataLoop loop;

  private final AlignedPool payloads;
  private final Optional<KeptMemory> memory;
  private final Optional<Enrolment> enrolment;
  private final Optional<Tls> tls;
  private final NettyTransport transport;
  private final NodeMetrics metrics = new NodeMetrics();
  private final EngineSampler sampler;
  private final VolumeProblems problems = new VolumeProblems(clock);
  private final ControllerClient controller;
  private final NodeDisks disks;
  private final DiskPool store;

  private final ReplicaHost replicas;
  private final PerLoop<VolumeLoop> volumeLoops;
  private final HolderClient holder;
  private final KeySources keySources;
  private final Attachments attachments;
  private final EventLoopGroup agentLoops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final CatalogService catalog;
  private final BackupAgentService backups;
  private final Server agent;
  private final NodeService nodeService;
  private final NodeShares shares;
  private final SharedNodeService sharedService;
  private final CsiServer csi;
  private final CsiServer admin;
  private final HttpEndpoint http;
  private final Optional<KubeletRegistration> kubelet;

  private volatile boolean ready;

  static NodeDaemon start(NodeConfig config) throws IOException, InterruptedException {
    return new NodeDaemon(config);
  }

  private NodeDaemon(NodeConfig config) throws IOException, InterruptedException {
    this.config = config;
    LOG.info("event=starting node={} data_loops={}", config.node(), config.scheduling().loops());
    config.kubelet().ifPresent(RegistrationOptions::requireFolder);
    Opening<String> codecs = Opening.begin("codecs-loading", NativeCodecs::load);
    this.stateDir = StateDir.open(config.stateDir(), rng);
    this.loops = new DataLoops(config.scheduling());
    this.loop = loops.store().loop();
    this.payloads = loops.store().pool();
    this.sampler = new EngineSampler(loop, metrics);
    this.level = new ClusterFeatureLevel(stateDir.path().resolve("feature-level"));
    NodeStatus status = new NodeStatus(level, problems);
    VolumeClaims claims = new VolumeClaims(metrics::volumeIds, clock);
    this.memory = memory();
    Optional<String> cluster = stateDir.cluster();
    Optional<Opening<NodeDisks>> opening = cluster.map(this::beginToOpenDisks);
    ControlPlaneSetup controlPlane = new ControlPlaneSetup(config, stateDir);
    this.enrolment = controlPlane.enrolment();
    this.tls = enrolment.map(Enrolment::tls);
    this.transport = new NettyTransport(loop, payloads, tls);
    this.controller =
        new ControllerClient(
            config.controllers().stream().map(HostPort::toString).toList(),
            address -> ControlPlaneSetup.channel(address, tls),
            controlPlane.registration(rng.nextLong(), VERSION),
            sampler::pools,
            new PeerAddresses(transport)::update,
            new SeenStoreAge(stateDir.path().resolve("store-age")),
            status.and(claims));
    controller.start();
    String clusterId = cluster.isPresent() ? cluster.get() : learnedCluster();
    this.disks = opening.isPresent() ? opening.get().result() : openDisks(clusterId);
    this.store = disks.pool();
    loops.confinePools();
    NodePorts ports = ports(Long.parseUnsignedLong(clusterId, 16));
    this.replicas = new ReplicaHost(ports, store);
    this.volumeLoops = loops.volumes().map(it -> volumeLoop(it, ports));
    PerLoop<Coordinators> coordinators = volumeLoops.map(VolumeLoop::coordinators);
    onLoop(replicas::start);
    onLoop(disks::start);
    this.holder = new HolderClient(config.holderSocket(), HOLDER_TIMEOUT);
    this.keySources = new KeySources(config.keyFile(), config.vaultLoginDir());
    FrontEndSetup frontEnds = new FrontEndSetup(config, level::current);
    this.attachments = attachments(frontEnds);
    var _ =
        transport.listen(
            config.replicationListen().address(),
            loops.volumes().map(it -> transport.on(it.loop(), it.pool())).all(),
            replicas::incoming);
    LOG.info("event=codecs_loaded {}", codecs.result());
    attachments.resume(RESUME_TIMEOUT);
    DisksService disksService = new DisksService(disks.changes());
    this.nodeService =
        new NodeService(
            CsiNodeOptions.of(
                config.node(), config.deviceDir(), config.topology(), config.maxVolumes()),
            new LocalAttacher(attachments, volumeLoops, controller));
    this.shares =
        new NodeShares(
            config.node(),
            config.holderSocket().toAbsolutePath().getParent(),
            stateDir.path(),
            nodeService.serverMounts(),
            controller::share);
    this.sharedService = new SharedNodeService(nodeService, shares);
    this.catalog = new CatalogService(disks, loop);
    this.backups =
        new BackupAgentService(new DataMover(loop, replicas, coordinators, controller, keySources));
    NodeAgentService agentService =
        new NodeAgentService(loop, replicas, coordinators, attachments::resized, clock::nanos);
    PowerLossService powerLoss =
        new PowerLossService(loop, replicas, coordinators, attachments::has);
    this.agent =
        controlPlane
            .agentServer(agentLoops, tls)
            // Adding a disk can erase any device, so it needs an authenticated controller.
            .addServices(tls.isPresent() ? List.of(disksService.bindService()) : List.of())
            .addService(catalog)
            .addService(
                new NodeStatsService(
                    loop,
                    store,
                    disksService,
                    coordinators,
                    metrics,
                    clock::nanos,
                    frontEnds::choice,
                    powerLoss::addReport))
            .addService(powerLoss)
            .intercept(new CallInterceptor(new StatusMapper(), CallObserver.NONE))
            .addService(nodeService.pageCacheService())
            .addService(new ShareAgentService(shares))
            .addService(backups)
            .addService(agentService)
            .build()
            .start();
    serveNbd();
    onLoop(() -> sampler.samplePool(disks));
    onLoop(agentService::sampleInventory);
    status.announceInventory(agentService::inventoryVersion);
    controller.reportNow();
    makeSocketFolder();
    this.csi =
        new CsiServer(
                config.csiEndpoint(),
                List.of(new IdentityService(VERSION, () -> ready), sharedService),
                new CallInterceptor(new StatusMapper(), metrics::csiCall))
            .start();
    sampler.start(disks, replicas, coordinators, agentService::sampleInventory);
    metrics.node(level::current);
    this.http =
        new HttpEndpoint(
            config.httpListen().address(),
            () -> VolumeLabels.add(metrics.scrape(), claims::of),
            () -> ready,
            status::notReadyReason);
    ready = true;
    this.kubelet = config.kubelet().map(KubeletRegistration::new);
    kubelet.ifPresent(KubeletRegistration::start);
    this.admin =
        new CsiServer(
                config.adminSocket(),
                List.of(disksService),
                new CallInterceptor(new StatusMapper(), CallObserver.NONE))
            .start();
    status.started(nodeService::deadMounts);
    frontEnds.report();
    LOG.info("event=ready node={}", config.node());
  }

  /** The write-back buffer's memory. Without it writes are slower, but as safe. */
  private Optional<KeptMemory> memory() {
    try {
      return Optional.of(KeptMemory.open(config.writeBackMemory(), rng::nextLong));
    } catch (IOException e) {
      LOG.warn(
          "event=no_write_back file={} reason=\"{}\": writes wait for the disks",
          config.writeBackMemory(),
          e.getMessage());
      return Optional.empty();
    }
  }

  /** Creates only the last path element, so that a wrong kubelet directory is noticed. */
  private void makeSocketFolder() throws IOException {
    Path folder = config.csiEndpoint().path().getParent();
    if (!Files.exists(folder) && Files.isDirectory(folder.getParent())) {
      Files.createDirectory(folder);
    }
  }

  private void serveNbd() throws IOException {
    NbdServer server =
        new NbdServer(loop, payloads, new NodeExports(attachments, replicas, payloads, loop));
    var _ = server.listen(config.nbdSocket());
    if (config.nbdListen().isPresent()) {
      var _ = server.listen(config.nbdListen().get().address());
      LOG.warn("event=nbd_listens address={} it is not protected", config.nbdListen().get());
    }
  }

  private Attachments attachments(FrontEndSetup frontEnds) throws IOException {
    return new Attachments(
        config.node(),
        loop,
        volumeLoops,
        new FairScheduler(clock, loop, config.scheduling().fair()),
        controller,
        frontEnds.frontEnds(loops.volumes(), holder),
        new AttachmentNotes(stateDir.path().resolve("attachments")),
        new AttachmentKeys(
            holder, controller::recordKey, keySources, Optional.of(controller::dataKey)),
        metrics,
        clock);
  }

  /** The cluster's id from the first registration, which is waited for. */
  private String learnedCluster() throws IOException, InterruptedException {
    try {
      String id = controller.clusterId().get();
      stateDir.keepCluster(id);
      return id;
    } catch (ExecutionException e) {
      throw new IOException("cannot learn the cluster's id", e);
    }
  }

  /** A restart that volumes wait for reads the disks while it sets up TLS. */
  private Opening<NodeDisks> beginToOpenDisks(String cluster) {
    return Opening.begin("disk-opening", () -> openDisks(cluster));
  }

  private NodeDisks openDisks(String cluster) throws IOException, InterruptedException {
    DiskOpening.Owner owner = new DiskOpening.Owner(cluster, config.node(), EngineSampler.POOL);
    return new DiskOpening(
            config.stateDir(),
            config.disks(),
            owner,
            rng::nextLong,
            payloads,
            loop,
            memory,
            level::current)
        .open();
  }

  private NodePorts ports(long cluster) throws IOException {
    return new NodePorts(
        cluster,
        config.node(),
        Host.bootId() + memory.map(kept -> "-%016x".formatted(kept.id())).orElse(""),
        stateDir.id(),
        clock,
        loop,
        loop,
        rng,
        transport,
        new ControllerRecords(controller, transport, loop),
        payloads,
        config.timing(),
        new EngineEvents(problems));
  }

  private VolumeLoop volumeLoop(PooledLoop home, NodePorts storePorts) {
    DataLoop own = home.loop();
    NodePorts ports =
        storePorts.on(
            own,
            own,
            transport.on(own, home.pool()),
            new ControllerRecords(controller, transport, own),
            home.pool());
    return new VolumeLoop(own, new Coordinators(ports, replicas));
  }

  /** Syncs the replicas and marks them clean, so that a power-off now loses nothing. */
  private void parkReplicas() throws InterruptedException {
    CompletableFuture<Void> parked = new CompletableFuture<>();
    loop.execute(() -> replicas.park(() -> parked.complete(null)));
    try {
      parked.get(PARK_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      LOG.info("event=replicas_synced");
    } catch (TimeoutException slow) {
      LOG.warn("event=replicas_not_synced reason=\"a disk takes longer than {}\"", PARK_TIMEOUT);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  private void onLoop(Runnable task) throws InterruptedException {
    CompletableFuture<Void> done = CompletableFuture.runAsync(task, loop);
    try {
      done.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }

  /** Exercises the data path while an AOT cache is recorded. */
  void rehearse() throws IOException, InterruptedException {
    Rehearsal.run(
        stateDir.path(),
        new Rehearsal.Surroundings(config.node(), tls, Host.bootId(), clock, rng, stateDir.id()));
    LOG.info("event=rehearsed node={}", config.node());
  }

  /** Graceful shutdown. */
  @Override
  public void close() {
    LOG.info("event=stopping");
    ready = false;
    kubelet.ifPresent(KubeletRegistration::close);
    http.close();
    csi.close();
    admin.close();
    sharedService.close();
    shares.close();
    nodeService.close();
    agent.shutdownNow();
    backups.close();
    catalog.close();
    var _ = agentLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    attachments.close();
    holder.close();
    keySources.close();
    try {
      onLoop(replicas::stop);
      parkReplicas();
      onLoop(disks::stop);
      disks.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    controller.close();
    enrolment.ifPresent(Enrolment::close);
    loops.close();
    try {
      if (memory.isPresent()) {
        memory.get().close();
      }
      stateDir.close();
    } catch (IOException e) {
      LOG.warn("event=state_dir_not_closed", e);
    }
  }
}
