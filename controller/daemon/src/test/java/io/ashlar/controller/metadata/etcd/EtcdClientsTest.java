package io.ashlar.controller.metadata.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class EtcdClientsTest {
  @Test
  void anEndpointMayBeAnIpv6Address() throws Exception {
    InetAddress loopback = InetAddress.ofLiteral("::1");
    assumeTrue(NetworkInterface.getByInetAddress(loopback) != null, "this machine has no IPv6");
    try (ServerSocket member = new ServerSocket(0, 1, loopback);
        Client client =
            EtcdClients.open(
                List.of(URI.create("http://[::1]:" + member.getLocalPort())), Optional.empty())) {
      member.setSoTimeout(60_000);
      var _ = client.getKVClient().get(ByteSequence.from("key", UTF_8));

      try (Socket connection = member.accept()) {
        assertThat(new String(connection.getInputStream().readNBytes(3), UTF_8))
            .as("the start of HTTP/2")
            .isEqualTo("PRI");
      }
    }
  }
}
