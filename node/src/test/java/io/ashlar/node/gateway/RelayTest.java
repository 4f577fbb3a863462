package io.ashlar.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The relay between real sockets, where it splices. */
final class RelayTest {
  private static final int TIMEOUT_MILLIS = 30_000;

  private final EventLoopGroup loops = Sockets.newLoops(1);
  private final CompletableFuture<Void> committed = new CompletableFuture<>();
  private final AtomicLong copiedBytes = new AtomicLong();
  private final WritebackErrors errors = new WritebackErrors();
  private Socket client;
  private Socket server;

  private Channel connect(ServerSocket listener) throws Exception {
    Channel channel =
        Sockets.whenConnected(
                Sockets.connect(loops.next(), (InetSocketAddress) listener.getLocalSocketAddress()))
            .get();
    channel
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext context, Object bytes) {
                copiedBytes.addAndGet(((ByteBuf) bytes).readableBytes());
                context.fireChannelRead(bytes);
              }
            });
    return channel;
  }

  @BeforeEach
  void join() throws Exception {
    try (ServerSocket listener = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
      Channel toClient = connect(listener);
      client = listener.accept();
      Channel toServer = connect(listener);
      server = listener.accept();
      CallTracker calls = new CallTracker(errors, () -> {});
      toServer.pipeline().addLast(calls, new ReplyGate(() -> committed, calls));
      loops.submit(() -> Relay.join(toClient, toServer)).get();
    }
    client.setSoTimeout(TIMEOUT_MILLIS);
    server.setSoTimeout(TIMEOUT_MILLIS);
  }

  @AfterEach
  void close() throws Exception {
    client.close();
    server.close();
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).get();
  }

  private static CompletableFuture<Void> send(Socket socket, List<byte[]> messages) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            for (byte[] message : messages) {
              socket.getOutputStream().write(message);
            }
          } catch (IOException failed) {
            throw new UncheckedIOException(failed);
          }
        },
        Thread.ofPlatform()::start);
  }

  /** A record with one successful operation, whose result is random. */
  private static byte[] reply(int operation, int bytes, Random random) {
    byte[] record = new byte[48 + bytes];
    random.nextBytes(record);
    ByteBuffer header = ByteBuffer.wrap(record).putInt(1 << 31 | record.length - 4);
    IntStream.of(0, 1, 0, 0, 0, 0, 0, 0, 1, operation, 0).forEach(header::putInt);
    return record;
  }

  private static void expect(Socket socket, byte[] message) throws IOException {
    assertThat(Arrays.mismatch(socket.getInputStream().readNBytes(message.length), message))
        .isEqualTo(-1);
  }

  private static List<byte[]> reads(Random random) {
    return Stream.generate(() -> reply(25, random.nextInt(1 << (8 + random.nextInt(14))), random))
        .limit(200)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void bothDirectionsKeepTheirOrderUnderBackpressureAndCopyLittle(long seed) throws Exception {
    List<byte[]> messages = reads(new Random(seed));
    var sent = CompletableFuture.allOf(send(client, messages), send(server, messages));
    long bytes = 0;
    for (Socket receiver : List.of(server, client)) {
      for (byte[] message : messages) {
        expect(receiver, message);
        bytes += message.length;
      }
    }
    sent.get();
    assertThat(copiedBytes.get()).isLessThan(bytes / 4);
  }

  @Test
  void anAttributeChangeBetweenSplicedRepliesIsStillHeld() throws Exception {
    Random random = new Random(1);
    byte[] before = reply(25, 1 << 20, random);
    byte[] held = reply(34, 8, random);
    byte[] after = reply(25, 1 << 20, random);
    var sent = send(server, List.of(before, held, after));

    expect(client, before);
    expect(client, after);
    committed.complete(null);
    expect(client, held);
    sent.get();
  }

  @Test
  void closingOneSideClosesTheOther() throws Exception {
    byte[] message = reply(25, 16 << 10, new Random(1));
    send(client, List.of(message)).get();
    expect(server, message);
    client.close();
    assertThat(server.getInputStream().read()).isEqualTo(-1);
  }

  @Test
  void aSplicedSyncIsFollowedToItsFailureAfterItsClientHasLeft() throws Exception {
    byte[] unstable = ByteBufUtil.getBytes(NfsMessages.write(1, 7, 0, false, 1 << 20));
    byte[] stable = ByteBufUtil.getBytes(NfsMessages.write(2, 7, 0, true, 1 << 20));
    int file = NfsCall.parse(Unpooled.wrappedBuffer(stable).skipBytes(4)).orElseThrow().file();
    var sent = send(client, List.of(unstable, stable));
    expect(server, unstable);
    expect(server, stable);
    sent.get();
    client.shutdownOutput();
    assertThat(client.getInputStream().read()).isEqualTo(-1);
    assertThat(errors.presentSyncs(file)).isNotDone();

    send(server, List.of(ByteBufUtil.getBytes(NfsMessages.failure(2, NfsReply.WRITE)))).get();
    assertThat(server.getInputStream().read()).isEqualTo(-1);
    assertThat(errors.generation(file)).isPositive();
  }
}
