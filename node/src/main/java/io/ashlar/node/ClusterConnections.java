package io.ashlar.node;

import io.ashlar.control.HostPort;
import io.ashlar.control.v1.FailedStart;
import io.ashlar.control.v1.NodeAddress;
import io.ashlar.control.v1.RegisterRequest;
import io.ashlar.net.NettyTransport;
import io.ashlar.node.agent.ControllerClient;
import io.ashlar.node.agent.Enrolment;
import io.ashlar.node.agent.HeartbeatListener;
import io.ashlar.node.agent.SeenStoreAge;
import io.ashlar.node.disk.Remedies;
import io.ashlar.node.gateway.GatewayFiles;
import io.ashlar.node.host.CrashFile;
import io.ashlar.node.network.StorageNetwork;
import io.ashlar.tls.Tls;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The node's certificate, and its clients for controllers and peers. Starts the heartbeats. */
final class ClusterConnections implements AutoCloseable {
  final ControlPlaneSetup setup;
  final Optional<Tls> tls;
  final NettyTransport transport;
  final ControllerClient controller;
  final StorageNetwork network;
  private final Optional<Enrolment> enrolment;
  private final RegisterRequest registration;
  private final CrashFile crashes;

  ClusterConnections(NodeResources node, Telemetry telemetry, NodeMemory memory, String version)
      throws IOException, InterruptedException {
    this.crashes = node.crashes;
    this.setup = new ControlPlaneSetup(node.config, node.stateDir);
    this.enrolment = setup.enrolment();
    this.tls = enrolment.map(Enrolment::tls);
    this.transport = new NettyTransport(node.storeLoop, node.payloads, tls);
    this.network =
        new StorageNetwork(
            node.config.node(),
            node.config.storageNetwork(),
            node.config.replicationListen(),
            new GatewayFiles(node.config.holderSocket().toAbsolutePath().resolveSibling("nfs")));
    Consumer<List<NodeAddress>> peers = new PeerAddresses(transport)::update;
    this.registration = setup.registration(node.rng.nextLong(), version, network.address());
    this.controller =
        new ControllerClient(
            node.config.controllers().stream().map(HostPort::toString).toList(),
            address -> ControlPlaneSetup.channel(address, tls),
            registration,
            telemetry.sampler::pools,
            peers.andThen(network::learn),
            new SeenStoreAge(node.stateDir.path().resolve("store-age"), node.dependencies),
            telemetry
                .status
                .and(telemetry.claims)
                .and(telemetry.disks)
                .and(telemetry.flushes)
                .and(telemetry.fillingPools)
                .and(memory)
                .and(telemetry.progress)
                .and(network)
                .and(node.crashes)
                .and(node.shutdown)
                .and(enrolment.isPresent() ? enrolment.get() : HeartbeatListener.NONE));
    controller.start();
  }

  /** The cluster that the disks name, if the state directory names none. */
  String diskClusterId() {
    return registration.getDiskClusterId();
  }

  /**
   * Notes the part that threw, if any, ends the heartbeats, and tells the controllers why. Blocks.
   */
  void reportFailedStart(Exception failure) {
    crashes.note(failure);
    String reason = Remedies.explain(failure);
    controller.close();
    FailedStarts.report(
        FailedStart.newBuilder().setNode(registration).setReason(reason).build(),
        setup.config().controllers().stream().map(HostPort::toString).toList(),
        tls);
  }

  @Override
  public void close() {
    network.close();
    controller.close();
    enrolment.ifPresent(Enrolment::close);
  }
}
