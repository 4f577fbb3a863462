package io.ashlar.cli.support;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class CannedServerTest {
  @Test
  @Timeout(30)
  void anUnusedConnectionTakesNoResponse(@TempDir Path folder) throws IOException {
    UnixDomainSocketAddress address = UnixDomainSocketAddress.of(folder.resolve("s"));
    try (CannedServer server = new CannedServer(address.getPath(), "200 first", "200 second");
        SocketChannel _ = SocketChannel.open(address);
        SocketChannel client = SocketChannel.open(address)) {
      client.write(US_ASCII.encode("GET / HTTP/1.1\r\n\r\n"));
      assertThat(Channels.newInputStream(client).readAllBytes())
          .asString(US_ASCII)
          .endsWith("first");
      assertThat(server.requests()).containsExactly("GET / HTTP/1.1");
    }
  }
}
