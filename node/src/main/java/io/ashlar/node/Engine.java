package io.ashlar.node;

import io.ashlar.net.DataLoop;
import io.ashlar.net.NettyTransport;
import io.ashlar.node.agent.ControllerClient;
import io.ashlar.node.agent.ControllerRecords;
import io.ashlar.node.agent.EngineEvents;
import io.ashlar.node.agent.VolumeProblems;
import io.ashlar.node.attach.Coordinators;
import io.ashlar.node.attach.VolumeLoop;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.node.loop.PooledLoop;
import io.ashlar.node.pool.NodeDisks;
import io.ashlar.runtime.NodePorts;
import io.ashlar.runtime.ReplicaHost;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the replicas on the store loop and the coordinators on the volume loops. Owns the disks. */
final class Engine implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Engine.class);

  /** How long shutdown waits for the disks; Kubernetes kills the process after 30 s. */
  private static final Duration PARK_TIMEOUT = Duration.ofSeconds(15);

  final NodeDisks disks;
  final ReplicaHost replicas;
  final PerLoop<VolumeLoop> volumeLoops;
  final PerLoop<Coordinators> coordinators;
  private final NodeResources node;
  private final NettyTransport transport;
  private final ControllerClient controller;

  Engine(
      NodeResources node,
      ClusterConnections cluster,
      PendingDisks.Opened opened,
      VolumeProblems problems)
      throws IOException, InterruptedException {
    this.node = node;
    this.transport = cluster.transport;
    this.controller = cluster.controller;
    this.disks = opened.disks();
    node.loops.confinePools();
    NodePorts ports = ports(Long.parseUnsignedLong(opened.clusterId(), 16), problems);
    this.replicas = new ReplicaHost(ports, disks.pool());
    this.volumeLoops = node.loops.volumes().map(it -> volumeLoop(it, ports));
    this.coordinators = volumeLoops.map(VolumeLoop::coordinators);
    node.onStoreLoop(replicas::start);
    node.onStoreLoop(disks::start);
  }

  /** Accepts replication connections. */
  void listen() throws IOException {
    var _ =
        transport.listen(
            node.config.replicationListen().address(),
            node.loops.volumes().map(it -> transport.on(it.loop(), it.pool())).all(),
            replicas::incoming);
  }

  private NodePorts ports(long cluster, VolumeProblems problems) throws IOException {
    return new NodePorts(
        cluster,
        node.config.node(),
        Host.bootId() + node.memory.map(kept -> "-%016x".formatted(kept.id())).orElse(""),
        node.stateDir.id(),
        node.clock,
        node.storeLoop,
        node.storeLoop,
        node.rng,
        transport,
        new ControllerRecords(controller, transport, node.storeLoop),
        node.payloads,
        node.config.timing(),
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

  @Override
  public void close() {
    try {
      node.onStoreLoop(replicas::stop);
      parkReplicas();
      node.onStoreLoop(disks::stop);
      disks.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Syncs the replicas and marks them clean, so that a power-off now loses nothing. */
  private void parkReplicas() throws InterruptedException {
    CompletableFuture<Void> parked = new CompletableFuture<>();
    node.storeLoop.execute(() -> replicas.park(() -> parked.complete(null)));
    try {
      parked.get(PARK_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      LOG.info("event=replicas_synced");
    } catch (TimeoutException slow) {
      LOG.warn("event=replicas_not_synced reason=\"a disk takes longer than {}\"", PARK_TIMEOUT);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
  }
}
