package io.ashlar.node;

import io.ashlar.control.HostPort;
import io.ashlar.model.VolumeId;
import io.ashlar.net.DataLoop;
import io.ashlar.net.NettyTransport;
import io.ashlar.net.ReplicaGate;
import io.ashlar.node.agent.ControllerClient;
import io.ashlar.node.agent.ControllerRecords;
import io.ashlar.node.agent.EngineEvents;
import io.ashlar.node.agent.VolumeProblems;
import io.ashlar.node.attach.Coordinators;
import io.ashlar.node.attach.VolumeLoop;
import io.ashlar.node.host.Host;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.node.loop.PooledLoop;
import io.ashlar.node.trust.PeerGate;
import io.ashlar.runtime.NodePorts;
import io.netty.channel.Channel;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs the replicas on the store loops and the coordinators on the volume loops. Owns the disks.
 */
final class DataPlane implements AutoCloseable {
  /** Moving a link to another loop costs about as much as a few requests. */
  private static final int REQUESTS_BETWEEN_MOVES = 128;

  final Pools pools;
  final PerLoop<VolumeLoop> volumeLoops;
  final PerLoop<Coordinators> coordinators;
  private final NodeResources node;
  private final NettyTransport transport;
  private final List<DataLoop> linkLoops;
  private final List<NettyTransport> linkTransports;
  private final ControllerClient controller;
  private final Optional<PeerGate> gate;

  DataPlane(
      NodeResources node,
      ClusterConnections cluster,
      PendingDisks.Opened opened,
      VolumeProblems problems)
      throws IOException, InterruptedException {
    this.node = node;
    this.transport = cluster.transport;
    this.controller = cluster.controller;
    this.linkLoops = node.loops.volumes().map(PooledLoop::loop).all();
    this.linkTransports = node.loops.volumes().map(it -> transport.on(it.loop(), it.pool())).all();

    node.loops.confinePools();
    long clusterId = Long.parseUnsignedLong(opened.clusterId(), 16);
    String bootId = Host.bootId();
    EngineEvents events = new EngineEvents(problems);
    this.pools = new Pools(node, opened, store -> ports(clusterId, bootId, events, store));
    NodePorts ports = pools.router.ports();
    this.volumeLoops = node.loops.volumes().map(it -> volumeLoop(it, ports));
    this.coordinators = volumeLoops.map(VolumeLoop::coordinators);
    this.gate =
        cluster.tls.map(_ ->
            new PeerGate(node.stateDir.path().resolve("peers"), this::replicas, controller::peers));
  }

  /**
   * See {@link Pools#awaitAll}. The gate would forget the peers of replicas that it does not see.
   */
  void awaitPools() throws IOException, InterruptedException {
    pools.awaitAll();
    gate.ifPresent(PeerGate::start);
  }

  private Set<VolumeId> replicas() {
    return pools.all().stream()
        .flatMap(it -> it.replicas().volumes().stream())
        .collect(Collectors.toSet());
  }

  /** Accepts replication connections, until the result is run. */
  Runnable listen(HostPort address) throws IOException {
    List<NettyTransport> workers =
        node.loops.volumes().map(it -> transport.on(it.loop(), it.pool())).all();
    Channel listener =
        transport.listen(
            address.address(),
            workers,
            pools.router::incoming,
            gate.isPresent() ? gate.get() : ReplicaGate.OPEN);
    return () -> {
      var _ = listener.close().addListener(_ -> workers.forEach(NettyTransport::closeAccepted));
    };
  }

  private NodePorts ports(
      long cluster, String bootId, EngineEvents events, NodeResources.Store store) {
    DataLoop loop = store.home().loop();
    return new NodePorts(
            cluster,
            node.config.node(),
            bootId + store.memory().map(kept -> "-%016x".formatted(kept.id())).orElse(""),
            node.stateDir.id(),
            node.clock,
            loop,
            node.loops.workersFor(loop),
            node.rng,
            transport.on(loop, store.home().pool()),
            new ControllerRecords(controller, transport, loop),
            store.home().pool(),
            node.config.timing(),
            events)
        .connectingOn(linkLoops, linkTransports);
  }

  private VolumeLoop volumeLoop(PooledLoop home, NodePorts storePorts) {
    DataLoop own = home.loop();
    NodePorts ports =
        storePorts
            .on(
                own,
                node.loops.workersFor(own),
                transport.on(own, home.pool()),
                new ControllerRecords(controller, transport, own),
                home.pool())
            .spreadingOver(linkLoops, linkTransports, REQUESTS_BETWEEN_MOVES);
    return new VolumeLoop(own, new Coordinators(ports, pools.router, node.crashes.atStart));
  }

  @Override
  public void close() {
    gate.ifPresent(PeerGate::close);
    pools.close();
  }
}
