package io.ashlar.node.gateway;

import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.HostPort;
import io.ashlar.control.v1.GatewayPlan;
import io.ashlar.control.v1.ShareView;
import io.ashlar.model.VolumeId;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GatewayTest {
  private static final VolumeId VOLUME = new VolumeId("vol-1");

  private static boolean accepts(String host, int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.ofLiteral(host), port)) {
      return socket.isConnected();
    } catch (ConnectException refused) {
      return false;
    }
  }

  @Test
  void itFollowsTheNodeDaemonsStorageAddressAndKeepsItsOwn(@TempDir Path run) throws Exception {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      port = free.getLocalPort();
    }
    GatewayFiles files = new GatewayFiles(run.resolve("nfs"));
    files.setStorageHost(Optional.of("127.0.0.2"));
    assertThat(run.resolve("nfs")).as("what would start an idle gateway").doesNotExist();
    files.write(
        VOLUME,
        GatewayPlan.newBuilder()
            .setShare(ShareView.newBuilder().setVolumeId(VOLUME.value()))
            .build());

    try (Gateway gateway =
        new Gateway("n1", new HostPort("127.0.0.1", port), files, Optional.empty())) {
      gateway.listen();
      gateway.step();
      assertThat(files.status(VOLUME).getAddress()).isEqualTo("127.0.0.2:" + port);
      assertThat(accepts("127.0.0.2", port)).isTrue();
      assertThat(accepts("127.0.0.1", port)).isTrue();

      files.setStorageHost(Optional.empty());
      gateway.step();
      assertThat(files.status(VOLUME).getAddress()).isEqualTo("127.0.0.1:" + port);
      await(() -> !accepts("127.0.0.2", port));
    }
  }
}
