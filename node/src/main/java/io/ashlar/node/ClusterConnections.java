package io.ashlar.node;

import io.ashlar.control.HostPort;
import io.ashlar.net.NettyTransport;
import io.ashlar.node.agent.ControllerClient;
import io.ashlar.node.agent.Enrolment;
import io.ashlar.node.agent.SeenStoreAge;
import io.ashlar.tls.Tls;
import java.io.IOException;
import java.util.Optional;

/** The node's certificate, and its clients for controllers and peers. Starts the heartbeats. */
final class ClusterConnections implements AutoCloseable {
  final ControlPlaneSetup setup;
  final Optional<Tls> tls;
  final NettyTransport transport;
  final ControllerClient controller;
  private final Optional<Enrolment> enrolment;

  ClusterConnections(NodeResources node, Telemetry telemetry, String version)
      throws IOException, InterruptedException {
    this.setup = new ControlPlaneSetup(node.config, node.stateDir);
    this.enrolment = setup.enrolment();
    this.tls = enrolment.map(Enrolment::tls);
    this.transport = new NettyTransport(node.storeLoop, node.payloads, tls);
    this.controller =
        new ControllerClient(
            node.config.controllers().stream().map(HostPort::toString).toList(),
            address -> ControlPlaneSetup.channel(address, tls),
            setup.registration(node.rng.nextLong(), version),
            telemetry.sampler::pools,
            new PeerAddresses(transport)::update,
            new SeenStoreAge(node.stateDir.path().resolve("store-age")),
            telemetry.status.and(telemetry.claims));
    controller.start();
  }

  @Override
  public void close() {
    controller.close();
    enrolment.ifPresent(Enrolment::close);
  }
}
