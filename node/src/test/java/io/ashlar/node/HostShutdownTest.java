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

  private static byte[] flag(int value) {
    ByteBuffer out = ByteBuffer.allocate(32).order(ByteOrder.LITTLE_ENDIAN);
    out.put(new byte[] {'l', 2, 0, 1}).putInt(8).putInt(1).putInt(7);
    return out.put(new byte[] {8, 1, 'g', 0, 1, 'v', 0, 0, 1, 'b', 0, 0}).putInt(value).array();
  }

  private boolean isUnderWay(byte[]... replies) throws Exception {
    return isUnderWay(
        "systemd/private", HostShutdown.SYSTEM_STATE.request().limit(), "SystemState\0", replies);
  }

  /** The replies are sent once so many bytes have followed the authentication. */
  private boolean isUnderWay(String name, int requestBytes, String requestEnd, byte[]... replies)
      throws Exception {
    Path socket = folder.resolve(name);
    Files.createDirectories(socket.getParent());
    Files.deleteIfExists(socket);
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(socket));
      FutureTask<Boolean> query = new FutureTask<>(() -> HostShutdown.isUnderWay(folder));
      Thread.startVirtualThread(query);
      try (SocketChannel client = server.accept()) {
        InputStream in = Channels.newInputStream(client);
        assertThat(in.readNBytes(26))
            .asString(US_ASCII)
            .isEqualTo("\0AUTH EXTERNAL 30\r\nBEGIN\r\n");
        client.write(US_ASCII.encode("OK 0123\r\n"));
        assertThat(in.readNBytes(requestBytes)).asString(US_ASCII).endsWith(requestEnd);
        for (byte[] reply : replies) {
          client.write(ByteBuffer.wrap(reply));
        }
        if (name.startsWith("dbus")) {
          assertThat(in.readAllBytes())
              .asString(US_ASCII)
              .contains("Hello")
              .endsWith("PreparingForShutdown\0");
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
  void aShutdownThatLogindDelaysIsOneToo() throws Exception {
    String bus = "dbus/system_bus_socket";
    assertThat(isUnderWay(bus, 1, "l", message(2, ":1.7"), message(4, ":1.7"), flag(1))).isTrue();
    assertThat(isUnderWay(bus, 1, "l", message(2, ":1.7"), flag(0))).isFalse();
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
