package io.ashlar.node;

import io.ashlar.backup.ScratchSpace;
import io.ashlar.control.v1.NodeStatsReply;
import io.ashlar.csi.server.CallInterceptor;
import io.ashlar.csi.server.CallObserver;
import io.ashlar.model.VolumeId;
import io.ashlar.node.admin.DisksService;
import io.ashlar.node.attach.Coordinators;
import io.ashlar.node.attach.PowerLossService;
import io.ashlar.node.backup.BackupAgentService;
import io.ashlar.node.backup.DataMover;
import io.ashlar.node.csi.StatusMapper;
import io.ashlar.node.frontend.fuse.FuseOptions;
import io.ashlar.node.loop.LocalReplicas;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.node.recovery.CatalogService;
import io.ashlar.node.rpc.AgentService;
import io.ashlar.node.rpc.ComparisonService;
import io.ashlar.node.rpc.StatsService;
import io.ashlar.node.share.ShareAgentService;
import io.grpc.Server;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The gRPC server for the controllers' requests. */
final class AgentServer implements AutoCloseable {
  final AgentService service;
  private final EventLoopGroup eventLoops =
      new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final CatalogService catalog;
  private final BackupAgentService backups;
  private final Server server;

  AgentServer(
      NodeResources node,
      ClusterConnections cluster,
      DataPlane engine,
      VolumeDevices devices,
      MountServices mounts,
      DisksService disks,
      DiskMoves moves,
      Telemetry telemetry)
      throws IOException, InterruptedException {
    LocalReplicas replicas = engine.pools.replicas;
    PerLoop<Coordinators> coordinators = engine.coordinators;
    this.catalog =
        new CatalogService(
            () ->
                engine.pools.all().stream()
                    .collect(Collectors.toMap(RunningPool::disks, RunningPool::loop)),
            node.storeLoop);
    this.backups =
        new BackupAgentService(
            new DataMover(
                    replicas,
                    coordinators,
                    cluster.controller,
                    devices.keySources,
                    mounts.local::checkFileSystem)
                .mounting(
                    FuseOptions.of(
                        node.tag.get(),
                        node.config.stateDir().resolve("open"),
                        node.config.deviceDir().resolve(".open")))
                .sortingIn(
                    ScratchSpace.in(node.config.stateDir(), node.config.backupScratchBytes())),
            node.dependencies);
    this.service =
        new AgentService(
            replicas, coordinators, devices.attachments::growAfterReplicas, node.clock::nanos);
    telemetry.status.announceMountProblems(mounts.csi::mountProblems);
    PowerLossService powerLoss =
        new PowerLossService(replicas, coordinators, devices.attachments::has);
    StatsService stats =
        new StatsService(
            usage -> replicas.visitAll(pool -> pool.replicas().engine().replicas().forEach(usage)),
            disks,
            coordinators,
            telemetry.metrics,
            node.clock::nanos,
            devices.frontEnds::choice,
            reply -> {
              powerLoss.addReport(reply.setMapCacheAdvice(telemetry.sampler.mapCacheAdvice()));
              telemetry.progress.addTimings(
                  reply.putAllVolumeTimings(devices.attachments.timings()));
              addLoops(node, reply);
            });
    this.server =
        cluster
            .setup
            .agentServer(eventLoops, cluster.tls)
            // Adding a disk can erase any device, so it needs an authenticated controller.
            .addServices(cluster.tls.isPresent() ? List.of(disks.bindService()) : List.of())
            .addService(catalog)
            .addService(stats)
            .addService(powerLoss)
            .addService(new ComparisonService(coordinators))
            .intercept(new CallInterceptor(new StatusMapper(), CallObserver.NONE))
            .addService(mounts.local.pageCacheService())
            .addService(mounts.local.fileSystemStatsService())
            .addService(mounts.local.repairService())
            .addService(new ShareAgentService(mounts.shares))
            .addService(moves.service)
            .addService(backups)
            .addService(service)
            .build()
            .start();
  }

  @Override
  public void close() {
    server.shutdownNow();
    backups.close();
    catalog.close();
    var _ = eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  private static void addLoops(NodeResources node, NodeStatsReply.Builder reply) {
    reply.putAllLoopBusyNanos(node.loops.busyNanos());
    for (String volume : reply.getVolumeTimingsMap().keySet()) {
      reply.putVolumeLoops(volume, node.loops.volumes().lookUp(new VolumeId(volume)).loop().name());
    }
  }
}
