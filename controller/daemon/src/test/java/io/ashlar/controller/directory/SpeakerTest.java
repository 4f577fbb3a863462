package io.ashlar.controller.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.GetVolumeRequest;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.control.v1.NodesGrpc;
import io.ashlar.control.v1.RegisterRequest;
import io.ashlar.control.v1.VolumesGrpc;
import io.ashlar.controller.csi.StatusMapper;
import io.ashlar.controller.metadata.ClusterStore.Collection;
import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.metadata.StoreClock;
import io.ashlar.controller.metadata.embedded.EmbeddedStore;
import io.ashlar.controller.platform.access.CertificateAuthority;
import io.ashlar.controller.state.NodeRecord;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.csi.server.CallInterceptor;
import io.ashlar.csi.server.CallObserver;
import io.ashlar.grpc.Channels;
import io.ashlar.tls.Tls;
import io.ashlar.tls.TlsNames;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The services of nodes over real TLS: who is n2 is not heard as n1. */
final class SpeakerTest {
  private final CertificateAuthority authority = CertificateAuthority.create(Instant.now());

  @TempDir Path folder;
  private EmbeddedStore store;
  private ControlServer server;
  private ManagedChannel channel;

  @BeforeEach
  void serve() throws Exception {
    store = new EmbeddedStore(folder.resolve("cluster.db"));
    NodeDirectory nodes =
        new NodeDirectory(
            new Records<>(store, Collection.NODES, NodeRecord.class),
            System::nanoTime,
            Duration.ofSeconds(5),
            ChronoUnit.FOREVER.getDuration(),
            Optional.empty());
    StoreClock clock = new StoreClock(store);
    Records<VolumeRecord> volumes = new Records<>(store, Collection.VOLUMES, VolumeRecord.class);
    server =
        new ControlServer(
            new InetSocketAddress("127.0.0.1", 0),
            Optional.of(new Tls(authority.identity(TlsNames.CONTROLLER, Instant.now()))),
            List.of(
                new NodesService(
                    nodes,
                    clock,
                    new ClusterIdentity(store, () -> 1),
                    List::of,
                    Optional.empty(),
                    _ -> Optional.empty(),
                    _ -> Optional.empty()),
                new VolumesService(volumes, nodes, clock, Optional.empty())),
            new CallInterceptor(new StatusMapper(), CallObserver.NONE));
    channel =
        Channels.to(
            "127.0.0.1",
            server.port(),
            Optional.of(new Tls(authority.identity(TlsNames.node("n2"), Instant.now()))),
            TlsNames.CONTROLLER);
  }

  @AfterEach
  void end() {
    channel.shutdownNow();
    server.close();
    store.close();
  }

  private NodesGrpc.NodesBlockingStub nodes() {
    return NodesGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);
  }

  private static Status.Code codeOf(Runnable call) {
    try {
      call.run();
      return Status.Code.OK;
    } catch (StatusRuntimeException refused) {
      return refused.getStatus().getCode();
    }
  }

  private static HeartbeatRequest beatOf(String node) {
    return HeartbeatRequest.newBuilder().setNodeId(node).build();
  }

  @Test
  void aNodeBeatsAndRegistersForItselfOnly() {
    assertThat(nodes().heartbeat(beatOf("n2")).getRegister()).isTrue();
    assertThat(codeOf(() -> nodes().heartbeat(beatOf("n1"))))
        .isEqualTo(Status.Code.PERMISSION_DENIED);
    assertThat(codeOf(() -> nodes().register(RegisterRequest.newBuilder().setNodeId("n1").build())))
        .isEqualTo(Status.Code.PERMISSION_DENIED);
  }

  @Test
  void everyNodeMayRead() {
    GetVolumeRequest request = GetVolumeRequest.newBuilder().setVolumeId("none").build();

    assertThat(
            codeOf(() ->
                VolumesGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(20, TimeUnit.SECONDS)
                    .get(request)))
        .isEqualTo(Status.Code.NOT_FOUND);
  }
}
