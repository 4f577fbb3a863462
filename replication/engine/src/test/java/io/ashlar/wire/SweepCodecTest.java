package io.ashlar.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.model.BlockPositions;
import io.ashlar.model.BlockSpan;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.ExtentLayers;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.ResyncMarks;
import io.ashlar.model.Snapshot;
import io.ashlar.model.View;
import io.ashlar.model.VolumeId;
import io.ashlar.store.format.MetaCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Seeded properties of the sweep's messages and marks. */
final class SweepCodecTest {
  private final SplittableRandom random = new SplittableRandom(1);

  private long number() {
    return random.nextLong(1, ChangedExtents.END);
  }

  private ExtentLayers.Layer layer(int snapshot) {
    ExtentLayers.Layer layer =
        new ExtentLayers.Layer(snapshot, random.nextLong(), new long[64], new int[64]);
    for (BlockSpan span : BlockSpan.of(layer.dataMask())) {
      Arrays.fill(layer.versions(), span.from(), span.end(), number());
      Arrays.fill(layer.crcs(), span.from(), span.end(), random.nextInt());
    }
    return layer;
  }

  private List<Message> messages() {
    List<ChangedExtents.Range> ranges = new ArrayList<>();
    long[] bounds = LongStream.generate(this::number).distinct().limit(9).sorted().toArray();
    for (int i = 0; i < 8; i += 2) {
      ranges.add(
          new ChangedExtents.Range(bounds[i], bounds[i + 1], number(), random.nextBoolean()));
    }
    return List.of(
        new Sweep.Begin(
            number(),
            2,
            number(),
            number(),
            number(),
            number(),
            List.of(new Snapshot(3, number()))),
        new Sweep.Advance(
            number(),
            2,
            number(),
            number(),
            4,
            new ResyncMarks.Mark(number(), number()),
            List.of(new Message.Source(number(), number(), "n", number())),
            number()),
        new Sweep.Advanced(number(), number(), number(), number(), number()),
        new Sweep.ListChanges(number(), 2, number(), number()),
        new Sweep.Changes(
            number(),
            number(),
            new ChangedExtents(ranges, bounds[8]),
            new Sweep.Sizes(number(), number(), number(), number())),
        new Sweep.Describe(number(), 2, number(), number(), number()),
        new Comparison.Compare(number(), 2, number(), 256, List.of(new Snapshot(3, number()))),
        new Comparison.Compared(
            number(),
            bounds[8],
            new TreeMap<>(Map.of(bounds[0], random.nextLong(), bounds[3], random.nextLong()))),
        new FlushNotice(number(), 2, number(), number()),
        new Reserve(number(), 2, number(), 256, number(), false),
        new Reserve(number(), 2, number(), 1, number(), true),
        new Sweep.Locate(number(), 2, number(), random.nextLong()),
        new Sweep.Located(
            number(),
            random.nextInt(1 << 30),
            new BlockPositions(random.longs(64, 1, Long.MAX_VALUE).toArray(), random.nextInt(257))
                .only(random.nextLong())),
        new Sweep.Described(
            number(),
            number(),
            9,
            new ExtentLayers(number(), List.of(layer(0), layer(9), layer(4)))));
  }

  private static ByteBuffer body(Message message) {
    ByteBuffer head = MessageCodec.encode(message).head();
    return head.slice(FrameHeader.BYTES, head.limit() - FrameHeader.BYTES);
  }

  /** Decodes a body, with a valid checksum, under the message's header. */
  private static Message decode(Message like, ByteBuffer body) throws FrameException {
    FrameHeader sent = FrameHeader.read(MessageCodec.encode(like).head());
    int crc = FrameHeader.crc(body, 0, body.limit());
    return MessageCodec.decode(
        new FrameHeader(sent.command(), sent.request(), sent.epoch(), body.limit(), 0, crc),
        body.duplicate(),
        null);
  }

  @Test
  void messagesSurviveTheWireAndTruncatedOnesAreRefused() throws FrameException {
    for (int i = 0; i < 20; i++) {
      for (Message message : messages()) {
        ByteBuffer body = body(message);
        assertThat(decode(message, body)).usingRecursiveComparison().isEqualTo(message);
        assertThatThrownBy(() -> decode(message, body.limit(random.nextInt(body.limit()))))
            .isInstanceOf(FrameException.class);
      }
    }
  }

  @Test
  void anAlteredBodyIsRefusedOrDecodesToExactlyThoseBytes() {
    int refused = 0;
    for (int i = 0; i < 300; i++) {
      for (Message message : messages()) {
        ByteBuffer body = body(message);
        body.put(random.nextInt(body.limit()), (byte) random.nextInt(128));
        try {
          assertThat(body(decode(message, body))).isEqualTo(body);
        } catch (FrameException expected) {
          refused++;
        }
      }
    }
    assertThat(refused).isPositive();
  }

  @Test
  void marksAreStoredAndNeverClaimMoreThanWasAdded() {
    ReplicaMeta blank =
        ReplicaMeta.created(new VolumeId("v"), 1, 1, 1, new View(1, List.of(1L), 1, 1));
    ResyncMarks marks = ResyncMarks.NONE;
    long[] reached = new long[100];
    for (int version = 1; version < 500; version++) {
      int end = 1 + random.nextInt(reached.length);
      Arrays.fill(reached, 0, end, version);
      marks = marks.with(new ResyncMarks.Mark(end, version));
      ReplicaMeta meta =
          blank
              .withIncomplete(Optional.of(new ReplicaMeta.Incomplete(7, 0, marks)))
              .withFlushedVersion(random.nextBoolean() ? 0 : number());
      int extent = random.nextInt(reached.length);

      assertThat(MetaCodec.decode(MetaCodec.encode(meta))).isEqualTo(meta);
      assertThat(marks.covering(extent).map(ResyncMarks.Mark::version).orElse(0L))
          .isBetween(Math.min(1, reached[extent]), reached[extent]);
    }
  }
}
