package io.ashlar.node;

import io.ashlar.control.HostPort;
import io.ashlar.control.v1.RegisterRequest;
import io.ashlar.grpc.Channels;
import io.ashlar.grpc.GuardedServers;
import io.ashlar.grpc.PeerCheck;
import io.ashlar.model.FeatureLevel;
import io.ashlar.node.agent.Enrolment;
import io.ashlar.node.csi.CsiNodeOptions;
import io.ashlar.node.host.Host;
import io.ashlar.node.host.StateDir;
import io.ashlar.node.pool.DiskClusterId;
import io.ashlar.tls.Tls;
import io.ashlar.tls.TlsNames;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.ClientAuth;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;

/** How a node and the controllers reach each other: enrolment, registration and gRPC endpoints. */
record ControlPlaneSetup(NodeConfig config, StateDir stateDir) {
  Optional<Enrolment> enrolment() throws IOException, InterruptedException {
    if (config.tls().isEmpty()) {
      return Optional.empty();
    }
    Enrolment.Options options =
        new Enrolment.Options(
            config.node(),
            config.tls().get().authorities(),
            config.tls().get().token(),
            config.controllers().stream().map(HostPort::toString).toList());
    return Optional.of(
        new Enrolment(
            options,
            stateDir.path(),
            (address, anonymous) -> channel(address, Optional.of(anonymous))));
  }

  static ManagedChannel channel(String address, Optional<Tls> tls) {
    HostPort target = HostPort.parse(address);
    return Channels.to(target.host(), target.port(), tls, TlsNames.CONTROLLER);
  }

  /** With TLS, accepts only controllers. */
  NettyServerBuilder agentServer(EventLoopGroup agentLoops, Optional<Tls> tls) {
    InetSocketAddress address = config.agentListen().address();
    return tls.map(each ->
            GuardedServers.on(address, agentLoops, each, ClientAuth.REQUIRE)
                .intercept(
                    new PeerCheck(
                        (service, peer) -> peer.equals(Optional.of(TlsNames.CONTROLLER)))))
        .orElseGet(() -> GuardedServers.on(address, agentLoops));
  }

  RegisterRequest registration(long instance, String version, HostPort replication)
      throws IOException {
    return RegisterRequest.newBuilder()
        .setNodeId(config.node().value())
        .setStateDirId(stateDir.id())
        .setInstance(instance)
        .setBootId(Host.bootId())
        .putAllTopology(config.topology())
        .putTopology(CsiNodeOptions.NODE_KEY, config.node().value())
        .setAgentAddress(config.agentListen().toString())
        .setReplicationAddress(replication.toString())
        .setMaxVolumes(config.maxVolumes())
        .setVersion(version)
        .setFeatureLevel(FeatureLevel.SUPPORTED)
        .setDiskClusterId(
            stateDir.cluster().isPresent()
                ? ""
                : DiskClusterId.find(config.disks(), config.node()).orElse(""))
        .setAwaitsClaimedPool(config.poolClaims().isPresent() && stateDir.cluster().isEmpty())
        .setClusterId(stateDir.cluster().orElse(""))
        .build();
  }
}
