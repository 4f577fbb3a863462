package io.ashlar.node.host;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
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
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HostShutdownTest {
  private static final String SYSTEMD = "systemd/private";
  private static final String BUS = "dbus/system_bus_socket";

  @TempDir Path folder;
  private long nanos;

  @BeforeEach
  void bootWithSystemd() throws Exception {
    Files.createDirectories(folder.resolve("systemd/system"));
  }

  private HostShutdown host(Path run) {
    return new HostShutdown(run, "this-boot", () -> nanos);
  }

  private static void report(HostShutdown host, String bootId) {
    host.sending(HeartbeatRequest.newBuilder())
        .accept(HeartbeatReply.newBuilder().setStoppingBootId(bootId).build());
  }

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

  private ServerSocketChannel listen(String name) throws Exception {
    Path socket = folder.resolve(name);
    Files.createDirectories(socket.getParent());
    Files.deleteIfExists(socket);
    return ServerSocketChannel.open(StandardProtocolFamily.UNIX)
        .bind(UnixDomainSocketAddress.of(socket));
  }

  private FutureTask<Boolean> ask(Predicate<HostShutdown> question) {
    FutureTask<Boolean> query = new FutureTask<>(() -> question.test(host(folder)));
    Thread.startVirtualThread(query);
    return query;
  }

  /** The replies are sent once so many bytes have followed the authentication. */
  private static void answer(
      SocketChannel client, int requestBytes, String requestEnd, byte[]... replies)
      throws Exception {
    InputStream in = Channels.newInputStream(client);
    assertThat(in.readNBytes(26)).asString(US_ASCII).isEqualTo("\0AUTH EXTERNAL 30\r\nBEGIN\r\n");
    client.write(US_ASCII.encode("OK 0123\r\n"));
    assertThat(in.readNBytes(requestBytes)).asString(US_ASCII).endsWith(requestEnd);
    for (byte[] reply : replies) {
      client.write(ByteBuffer.wrap(reply));
    }
  }

  private static void answerAsSystemd(ServerSocketChannel server, byte[]... replies)
      throws Exception {
    try (SocketChannel client = server.accept()) {
      answer(client, HostShutdown.SYSTEM_STATE.request().limit(), "SystemState\0", replies);
    }
  }

  private static void answerAsBus(ServerSocketChannel server, byte[]... replies) throws Exception {
    try (SocketChannel client = server.accept()) {
      answer(client, 1, "l", replies);
      assertThat(Channels.newInputStream(client).readAllBytes())
          .asString(US_ASCII)
          .contains("Hello")
          .endsWith("PreparingForShutdown\0");
    }
  }

  private boolean isUnderWay(byte[]... replies) throws Exception {
    try (ServerSocketChannel systemd = listen(SYSTEMD)) {
      FutureTask<Boolean> query = ask(HostShutdown::isUnderWay);
      answerAsSystemd(systemd, replies);
      return query.get();
    }
  }

  private boolean askBus(Predicate<HostShutdown> question, byte[]... replies) throws Exception {
    try (ServerSocketChannel bus = listen(BUS)) {
      FutureTask<Boolean> query = ask(question);
      answerAsBus(bus, replies);
      return query.get();
    }
  }

  @Test
  void onlyTheStateStoppingIsAShutdown() throws Exception {
    assertThat(isUnderWay(message(4, "running"), message(2, "stopping"))).isTrue();
    assertThat(isUnderWay(message(4, "stopping"), message(2, "running"))).isFalse();
    assertThat(isUnderWay(message(3, "stopping"))).as("an error").isFalse();
    assertThat(host(folder.resolve("no systemd")).isUnderWay()).isFalse();
  }

  @Test
  void aShutdownThatLogindDelaysIsOneToo() throws Exception {
    byte[] hello = message(2, ":1.7");
    assertThat(askBus(HostShutdown::isUnderWay, hello, message(4, ":1.7"), flag(1))).isTrue();
    assertThat(askBus(HostShutdown::isUnderWay, hello, flag(0))).isFalse();
    assertThat(askBus(HostShutdown::isDelayed, hello, flag(0))).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"running, true", "stopping, false"})
  void aShutdownIsDelayedUntilSystemdStops(String state, boolean delayed) throws Exception {
    try (ServerSocketChannel bus = listen(BUS);
        ServerSocketChannel systemd = listen(SYSTEMD)) {
      FutureTask<Boolean> query = ask(HostShutdown::isDelayed);
      answerAsBus(bus, message(2, ":1.7"), flag(1));
      answerAsSystemd(systemd, message(2, state));
      assertThat(query.get()).isEqualTo(delayed);
    }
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

  @Test
  void withoutSystemdTheBusIsNotAsked() throws Exception {
    Files.delete(folder.resolve("systemd/system"));
    try (ServerSocketChannel bus = listen(BUS)) {
      assertThat(host(folder).isUnderWay()).isFalse();
      bus.configureBlocking(false);
      assertThat(bus.accept()).isNull();
    }
  }

  @Test
  void withoutSystemdTheKubeletsReportOfThisBootCounts() {
    HostShutdown talos = host(folder.resolve("talos"));
    report(talos, "an-earlier-boot");
    assertThat(talos.isUnderWay()).isFalse();
    report(talos, "this-boot");
    assertThat(talos.isDelayed()).isTrue();
    assertThat(talos.isUnderWay()).isTrue();
    report(talos, "");
    assertThat(talos.isUnderWay()).as("cancelled").isFalse();
    report(talos, "this-boot");
    nanos += Duration.ofMinutes(3).toNanos();
    assertThat(talos.isUnderWay()).as("expired").isFalse();

    HostShutdown systemd = host(folder);
    report(systemd, "this-boot");
    assertThat(systemd.isUnderWay()).isFalse();
  }
}
