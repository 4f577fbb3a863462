package io.ashlar.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.GatewayPlan;
import io.ashlar.model.VolumeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class GatewayProtocolTest {
  @Test
  void aHelloSurvivesAnyFragmentation() {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 100; round++) {
      Hello hello = new Hello("vol-" + random.nextInt(), random.nextLong(1L << 50), "n" + round);
      EmbeddedChannel channel = new EmbeddedChannel();
      CompletableFuture<String> received = Handshake.receive(channel);
      feed(channel, Unpooled.copiedBuffer(hello.line() + "\n", StandardCharsets.US_ASCII), random);
      assertThat(Hello.parse(received.getNow(""))).contains(hello);
    }
  }

  @Test
  void garbageIsNeverAHelloAndIsNotBuffered() {
    SplittableRandom random = new SplittableRandom(2);
    for (int round = 0; round < 200; round++) {
      byte[] bytes = new byte[600];
      random.nextBytes(bytes);
      EmbeddedChannel channel = new EmbeddedChannel();
      CompletableFuture<String> received = Handshake.receive(channel);
      feed(channel, Unpooled.wrappedBuffer(bytes), random);
      assertThat(received).isDone();
      assertThat(Hello.parse(received.exceptionally(_ -> "").join())).isEmpty();
    }
  }

  @Test
  void aPeerThatClosesFailsTheHandshake() {
    EmbeddedChannel channel = new EmbeddedChannel();
    CompletableFuture<String> received = Handshake.receive(channel);
    Sockets.close(channel);
    assertThat(received).isCompletedExceptionally();
  }

  @Test
  void everyCallOfAFencedClientIsDeniedOnce() {
    SplittableRandom random = new SplittableRandom(3);
    ByteBuf calls = Unpooled.buffer();
    for (int xid = 0; xid < 100; xid++) {
      int length = random.nextInt(36, 400);
      calls.writeInt(0x80000000 | (length + 4)).writeInt(xid).writeZero(length);
    }
    EmbeddedChannel channel = new EmbeddedChannel(new RpcRejector());
    feed(channel, calls, random);
    assertThat(channel.outboundMessages())
        .containsExactlyElementsOf(
            IntStream.range(0, 100)
                .mapToObj(xid -> Unpooled.copyInt(0x80000014, xid, 1, 1, 1, 5))
                .toList());
  }

  @Test
  void onlyClientsOfTheCurrentAttachmentAreAdmitted() {
    GatewayPlan.Builder plan = GatewayPlan.newBuilder().setMountPoint("/m");
    plan.getShareBuilder().setGeneration(7).addClientsBuilder().setNode("a");
    assertThat(Export.admitted(plan.build(), new Hello("v", 7, "a"))).isPresent();
    assertThat(Export.admitted(plan.build(), new Hello("v", 7, "b"))).isEmpty();
    assertThat(Export.admitted(plan.build(), new Hello("v", 9, "a"))).isEmpty();
    assertThat(Export.admitted(plan.clearMountPoint().build(), new Hello("v", 7, "a"))).isEmpty();
  }

  @Test
  void volumesOfOneNodeNeverShareAnAddress() {
    VolumeId volume = new VolumeId("v");
    String first = LoopbackAddresses.ofVolume(volume, Set.of());
    assertThat(LoopbackAddresses.ofVolume(volume, Set.of(first)))
        .startsWith("127.")
        .isNotEqualTo(first);
  }

  private static void feed(EmbeddedChannel channel, ByteBuf bytes, SplittableRandom random) {
    while (bytes.isReadable() && channel.isOpen()) {
      channel.writeInbound(
          bytes.readSlice(Math.min(bytes.readableBytes(), random.nextInt(1, 30))).copy());
    }
  }
}
