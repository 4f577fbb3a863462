package io.ashlar.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.block.BlockRequest.Kind;
import io.ashlar.block.BlockRequest.Status;
import io.ashlar.block.Payload;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class ForwardedCodecTest {
  private static Forwarded random(SplittableRandom random) {
    long id = random.nextLong();
    Kind kind = List.of(Kind.values()).get(random.nextInt(Kind.values().length));
    byte[] data = new byte[1 + random.nextInt(5000)];
    random.nextBytes(data);
    Payload payload = Payload.unpooled(ByteBuffer.wrap(data));
    return switch (random.nextInt(6)) {
      case 0 ->
          new Forwarded.Open(
              id,
              random.nextLong(),
              new VolumeId("vol-1"),
              new NodeId("n1"),
              random.nextLong(),
              random.nextLong(),
              random.nextLong());
      case 1 -> new Forwarded.Serving(id, random.nextLong(), random.nextLong());
      case 2 -> new Forwarded.Ping(id);
      case 3 -> new Forwarded.Ended(id, "reason " + id);
      case 4 ->
          new Forwarded.Request(
              id,
              kind,
              random.nextBoolean(),
              random.nextLong(1L << 50),
              data.length,
              kind == Kind.WRITE ? payload : null);
      default ->
          new Forwarded.Response(
              id,
              List.of(Status.values()).get(random.nextInt(4)),
              random.nextBoolean() ? payload : null);
    };
  }

  private static Message decode(MessageCodec.Frame frame, boolean fixChecksum)
      throws FrameException {
    FrameHeader sent = FrameHeader.read(frame.head().slice(0, FrameHeader.BYTES));
    int crc =
        fixChecksum
            ? FrameHeader.crc(frame.head(), FrameHeader.BYTES, sent.bodyBytes())
            : sent.bodyCrc();
    return MessageCodec.decode(
        new FrameHeader(
            sent.command(), sent.request(), 0, sent.bodyBytes(), sent.payloadBytes(), crc),
        frame.head().slice(FrameHeader.BYTES, sent.bodyBytes()),
        frame.payload());
  }

  @Test
  void messagesSurviveTheWireAndACorruptPayloadDoesNot() throws FrameException {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 2000; i++) {
      Forwarded message = random(random);
      MessageCodec.Frame frame = MessageCodec.encode(message);
      assertThat(decode(frame, false)).isEqualTo(message);
      if (frame.payload() != null) {
        int at = random.nextInt(frame.payload().lengthBytes());
        frame.payload().view().put(at, (byte) (frame.payload().view().get(at) ^ 1));
        assertThatThrownBy(() -> decode(frame, false)).isInstanceOf(FrameException.class);
      }
    }
  }

  @Test
  void anyBodyIsRefusedOrWithinTheLimits() {
    SplittableRandom random = new SplittableRandom(2);
    int refused = 0;
    for (int i = 0; i < 5000; i++) {
      MessageCodec.Frame frame = MessageCodec.encode(random(random));
      if (frame.head().limit() > FrameHeader.BYTES) {
        frame
            .head()
            .put(random.nextInt(FrameHeader.BYTES, frame.head().limit()), (byte) random.nextInt());
      }
      try {
        if (decode(frame, true) instanceof Forwarded.Request request
            && request.kind() == Kind.READ) {
          assertThat(request.lengthBytes()).isBetween(0L, (long) Forwarded.DATA_BYTES_MAX);
          assertThat(request.offsetBytes()).isNotNegative();
        }
      } catch (FrameException expected) {
        refused++;
      }
    }
    assertThat(refused).isPositive();
  }
}
