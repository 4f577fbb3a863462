package io.ashlar.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostShutdownTest {
  @TempDir Path folder;

  private static byte[] message(int type, String text) {
    ByteBuffer out = ByteBuffer.allocate(33 + text.length()).order(ByteOrder.LITTLE_ENDIAN);
    out.put(new byte[] {'l', (byte) type, 0, 1}).putInt(9 + text.length()).putInt(1).putInt(7);
    out.put(new byte[] {8, 1, 'g', 0, 1, 'v', 0, 0, 1, 's', 0, 0}).putInt(text.length());
    return out.put(text.getBytes(US_ASCII)).array();
  }

  private boolean isUnderWay(byte[]... replies) throws Exception {
    Path socket = folder.resolve("private");
    Files.deleteIfExists(socket);
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(socket));
      FutureTask<Boolean> query = new FutureTask<>(() -> HostShutdown.isUnderWay(socket));
      Thread.startVirtualThread(query);
      try (SocketChannel client = server.accept()) {
        InputStream in = Channels.newInputStream(client);
        assertThat(in.readNBytes(19)).asString(US_ASCII).isEqualTo("\0AUTH EXTERNAL 30\r\n");
        client.write(US_ASCII.encode("OK 0123\r\n"));
        assertThat(in.readNBytes(7 + HostShutdown.request().limit()))
            .asString(US_ASCII)
            .endsWith("SystemState\0");
        for (byte[] reply : replies) {
          client.write(ByteBuffer.wrap(reply));
        }
      }
      return query.get();
    }
  }

  @Test
  void onlyTheStateStoppingIsAShutdown() throws Exception {
    assertThat(isUnderWay(message(4, "running"), message(2, "stopping"))).isTrue();
    assertThat(isUnderWay(message(4, "stopping"), message(2, "running"))).isFalse();
    assertThat(isUnderWay(message(3, "stopping"))).as("an error").isFalse();
    assertThat(HostShutdown.isUnderWay(folder.resolve("no systemd"))).isFalse();
  }

  @Test
  void noOtherResponseIsAShutdown() throws Exception {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 50; i++) {
      byte[] noise = new byte[random.nextInt(64)];
      random.nextBytes(noise);
      assertThat(isUnderWay(noise)).isFalse();
    }
  }
}
