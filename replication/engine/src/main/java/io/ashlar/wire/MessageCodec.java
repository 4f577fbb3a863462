package io.ashlar.wire;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static io.ashlar.model.Invariants.require;

import io.ashlar.block.Payload;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.VolumeId;
import io.ashlar.wire.Message.Begun;
import io.ashlar.wire.Message.Data;
import io.ashlar.wire.Message.Done;
import io.ashlar.wire.Message.Fenced;
import io.ashlar.wire.Message.FinishJoin;
import io.ashlar.wire.Message.Hello;
import io.ashlar.wire.Message.KeepSnapshots;
import io.ashlar.wire.Message.MarkClean;
import io.ashlar.wire.Message.Ordered;
import io.ashlar.wire.Message.Outcome;
import io.ashlar.wire.Message.Pending;
import io.ashlar.wire.Message.PrepareJoin;
import io.ashlar.wire.Message.PullHello;
import io.ashlar.wire.Message.Read;
import io.ashlar.wire.Message.Refused;
import io.ashlar.wire.Message.Release;
import io.ashlar.wire.Message.Renew;
import io.ashlar.wire.Message.Seal;
import io.ashlar.wire.Message.Sealed;
import io.ashlar.wire.Message.Sync;
import io.ashlar.wire.Message.Welcome;
import io.ashlar.wire.Message.Write;
import io.ashlar.wire.Message.WriteMode;
import io.ashlar.wire.Message.WriteRange;
import java.nio.ByteBuffer;

/**
 * Messages to frames and back. Pure; docs/internals/protocol.md has the bodies in the order written
 * here.
 */
public final class MessageCodec {
  private static final int SMALL_BODY_BYTES = 256;

  private MessageCodec() {}

  /**
   * Header and body of a frame; the payload, if any, follows on the wire and stays the message's.
   */
  public record Frame(ByteBuffer head, Payload payload) {}

  public static Frame encode(Message message) {
    return new Encoder().encode(message);
  }

  /** Makes frames in memory of its own. Not thread-safe. */
  public static final class Encoder {
    private static final int KEPT_BYTES_MAX = 64 << 10;

    private BodyWriter body = smallBody();

    /** The frame's head is valid until the next one is made. */
    public Frame encode(Message message) {
      if (body.capacity() > KEPT_BYTES_MAX) {
        body = smallBody();
      }
      body.begin();
      return MessageCodec.encode(message, body);
    }

    private static BodyWriter smallBody() {
      return new BodyWriter(FrameHeader.BYTES + SMALL_BODY_BYTES);
    }
  }

  private static Frame encode(Message message, BodyWriter body) {
    Command command = writeBody(message, body);
    ByteBuffer head = body.finish();
    int bodyBytes = head.remaining() - FrameHeader.BYTES;
    Payload payload = payloadOf(message);
    int payloadBytes = payload == null ? 0 : payload.lengthBytes();
    int crc = FrameHeader.crc(head, FrameHeader.BYTES, bodyBytes);
    new FrameHeader(command, message.request(), epochOf(message), bodyBytes, payloadBytes, crc)
        .write(head);
    return new Frame(head, payload);
  }

  private static Payload payloadOf(Message message) {
    return switch (message) {
      case Write write -> write.run().payload();
      case Data data -> data.run().payload();
      case Forwarded forwarded -> forwarded.payload();
      default -> null;
    };
  }

  private static int epochOf(Message message) {
    return switch (message) {
      case Ordered order -> order.epoch();
      case Sweep.Request sweep -> sweep.epoch();
      case FlushNotice notice -> notice.epoch();
      case Reserve reserve -> reserve.epoch();
      case Comparison.Compare compare -> compare.epoch();
      case Seal seal -> seal.epoch();
      case Sealed sealed -> sealed.epoch();
      case Pending pending -> pending.epoch();
      case PullHello hello -> hello.epoch();
      default -> 0;
    };
  }

  private static Command writeBody(Message message, BodyWriter to) {
    return switch (message) {
      case Hello m -> {
        to.i64(m.cluster()).text(m.volume().value()).i64(m.replica()).i64(m.incarnation());
        to.coordinator(m.from()).i64(m.connection()).i64(m.features());
        yield Command.HELLO;
      }
      case Welcome m -> {
        to.i32(m.promise()).i64(m.startId()).bool(m.clean()).bool(m.whole());
        to.i64(m.attempt()).i64(m.highest()).i64(m.features());
        yield Command.WELCOME;
      }
      case Refused m -> {
        to.text(m.reason().length() > 1000 ? m.reason().substring(0, 1000) : m.reason());
        yield Command.REFUSED;
      }
      case Seal m -> {
        to.view(m.view()).coordinator(m.holder()).bool(m.wantTail());
        yield Command.SEAL;
      }
      case Sealed m -> {
        to.i64(m.startId()).bool(m.clean()).bool(m.whole()).i64(m.attempt());
        to.i64(m.watermark()).i64(m.durableVersion()).i64(m.mappedBlocks()).tail(m.tail());
        yield Command.SEALED;
      }
      case Pending m -> {
        to.i64(m.afterNanos());
        yield Command.PENDING;
      }
      case Fenced m -> {
        to.i32(m.promise());
        yield Command.FENCED;
      }
      case Done m -> {
        to.u8(m.outcome().code()).i64(m.granted()).i64(m.detail());
        yield Command.DONE;
      }
      case Data m -> {
        to.run(m.run());
        yield Command.DATA;
      }
      case Begun m -> {
        to.i64(m.base()).i32(0).longs(m.fresh());
        yield Command.BEGUN;
      }
      case PullHello m -> {
        to.i64(m.cluster()).text(m.volume().value()).i64(m.replica()).i64(m.incarnation());
        to.i64(m.attempt());
        yield Command.PULL_HELLO;
      }
      case Ordered m -> writeOrder(m, to);
      case Probe _ -> Command.PROBE;
      case SyncProbe _ -> Command.SYNC_PROBE;
      case FlushNotice m -> {
        to.i64(m.version()).i64(m.sizeBytes());
        yield Command.FLUSH_NOTICE;
      }
      case Reserve m -> {
        to.i64(m.firstBlock()).i32(m.blocks()).i64(m.spent());
        if (m.resumed()) {
          to.u8(1);
        }
        yield Command.RESERVE;
      }
      case Comparison m -> ComparisonCodec.write(m, to);
      case Sweep m -> SweepCodec.write(m, to);
      case Forwarded m -> ForwardedCodec.write(m, to);
      default -> throw new IllegalArgumentException("no command for " + message.getClass());
    };
  }

  private static Command writeOrder(Ordered order, BodyWriter to) {
    return switch (order) {
      case Renew m -> {
        to.i64(m.watermark()).bool(m.attemptOpen()).i64(m.leaseNanos());
        yield Command.RENEW;
      }
      case Release m -> {
        to.i64(m.watermark()).bool(m.close());
        yield Command.RELEASE;
      }
      case Write m -> {
        to.i64(m.watermark()).u8(m.mode().code()).run(m.run());
        yield Command.WRITE;
      }
      case WriteRange m -> {
        to.i64(m.watermark()).i64(m.firstBlock()).i64(m.blocks()).i64(m.version());
        yield Command.WRITE_RANGE;
      }
      case Read m -> {
        to.i64(m.firstBlock()).i32(m.count());
        yield Command.READ;
      }
      case Sync m -> {
        to.i64(m.watermark());
        yield Command.SYNC;
      }
      case PrepareJoin m -> {
        to.i64(m.attempt()).i64(m.drained());
        yield Command.PREPARE_JOIN;
      }
      case FinishJoin m -> {
        to.i64(m.attempt());
        yield Command.FINISH_JOIN;
      }
      case KeepSnapshots m -> {
        to.i64(m.watermark()).snapshots(m.snapshots());
        yield Command.KEEP_SNAPSHOTS;
      }
      case MarkClean m -> Command.MARK_CLEAN;
    };
  }

  /**
   * Reads a frame whose header was checked. Takes the payload over, also when it fails; the body
   * may be used again afterwards.
   *
   * @param payload of exactly the announced length, or null if that is 0
   * @throws FrameException if the body is not what the command needs
   */
  public static Message decode(FrameHeader header, ByteBuffer body, Payload payload)
      throws FrameException {
    boolean done = false;
    try {
      if (FrameHeader.crc(body, body.position(), body.remaining()) != header.bodyCrc()) {
        throw new FrameException("body checksum");
      }
      BodyReader from = new BodyReader(body);
      Message message = readBody(header, from, payload);
      from.end();
      if (payload != null && payloadOf(message) == null) {
        throw new FrameException(header.command() + " has no payload");
      }
      done = true;
      return message;
    } catch (IllegalArgumentException e) {
      throw new FrameException(e.getMessage());
    } finally {
      if (!done && payload != null) {
        payload.release();
      }
    }
  }

  private static Message readBody(FrameHeader header, BodyReader in, Payload payload)
      throws FrameException {
    long request = header.request();
    int epoch = header.epoch();
    return switch (header.command()) {
      case HELLO ->
          new Hello(
              request,
              in.i64(),
              new VolumeId(in.text()),
              in.i64(),
              in.i64(),
              in.coordinator(),
              in.i64(),
              in.i64());
      case WELCOME ->
          new Welcome(
              request, in.i32(), in.i64(), in.bool(), in.bool(), in.i64(), in.i64(), in.i64());
      case REFUSED -> new Refused(request, in.text());
      case SEAL -> new Seal(request, epoch, in.view(), in.optionalCoordinator(), in.bool());
      case SEALED ->
          new Sealed(
              request, epoch, in.i64(), in.bool(), in.bool(), in.i64(), in.i64(), in.i64(),
              in.i64(), in.tail());
      case PENDING -> new Pending(request, epoch, in.i64());
      case FENCED -> new Fenced(request, in.i32());
      case RENEW -> new Renew(request, epoch, in.i64(), in.bool(), in.i64());
      case RELEASE -> new Release(request, epoch, in.i64(), in.bool());
      case WRITE -> new Write(request, epoch, in.i64(), mode(in.u8()), in.run(payload));
      case WRITE_RANGE -> new WriteRange(request, epoch, in.i64(), in.i64(), in.i64(), in.i64());
      case READ -> new Read(request, epoch, in.i64(), in.i32());
      case DATA -> new Data(request, in.run(payload));
      case SYNC -> new Sync(request, epoch, in.i64());
      case DONE -> new Done(request, outcome(in.u8()), in.i64(), in.i64());
      case BEGUN -> begun(request, in);
      case PREPARE_JOIN -> new PrepareJoin(request, epoch, in.i64(), in.i64());
      case FINISH_JOIN -> new FinishJoin(request, epoch, in.i64());
      case PULL_HELLO ->
          new PullHello(
              request, in.i64(), new VolumeId(in.text()), in.i64(), in.i64(), epoch, in.i64());
      case KEEP_SNAPSHOTS -> new KeepSnapshots(request, epoch, in.i64(), in.snapshots());
      case MARK_CLEAN -> new MarkClean(request, epoch);
      case FORWARD_OPEN -> ForwardedCodec.open(request, in);
      case FORWARD_SERVING -> new Forwarded.Serving(request, in.i64(), in.i64());
      case PROBE -> new Probe(request);
      case SYNC_PROBE -> new SyncProbe(request);
      case FLUSH_NOTICE -> new FlushNotice(request, epoch, in.i64(), in.i64());
      case SWEEP_BEGIN,
          SWEEP_ADVANCE,
          SWEEP_ADVANCED,
          LIST_CHANGES,
          CHANGES,
          DESCRIBE,
          DESCRIBED,
          LOCATE,
          LOCATED ->
          SweepCodec.read(header, in);
      case RESERVE -> reserve(request, epoch, in);
      case COMPARE -> ComparisonCodec.compare(request, epoch, in);
      case COMPARED -> ComparisonCodec.compared(request, in);
      case FORWARD_PING -> new Forwarded.Ping(request);
      case FORWARD_ENDED -> new Forwarded.Ended(request, in.text());
      case FORWARD_REQUEST -> ForwardedCodec.request(request, in, payload);
      case FORWARD_RESPONSE -> ForwardedCodec.response(request, in, payload);
    };
  }

  private static Begun begun(long request, BodyReader in) throws FrameException {
    long base = in.i64();
    var _ = in.i32(); // reserved
    return new Begun(request, base, in.extentRanges());
  }

  private static WriteMode mode(int code) throws FrameException {
    for (WriteMode mode : WriteMode.values()) {
      if (mode.code() == code) {
        return mode;
      }
    }
    throw new FrameException("write mode " + code);
  }

  private static Outcome outcome(int code) throws FrameException {
    for (Outcome outcome : Outcome.values()) {
      if (outcome.code() == code) {
        return outcome;
      }
    }
    throw new FrameException("outcome " + code);
  }

  private static Reserve reserve(long request, int epoch, BodyReader in) throws FrameException {
    long firstBlock = SweepCodec.between(in, 0, ChangedExtents.END * EXTENT_BLOCKS - 1);
    int blocks = in.i32();
    require(blocks > 0 && blocks <= Reserve.BLOCKS_MAX, "a write of %s blocks", blocks);
    long spent = SweepCodec.between(in, 0, Long.MAX_VALUE / 2);
    boolean resumed = in.hasMore();
    if (resumed) {
      int flags = in.u8();
      require(flags == 1, "flags %s", flags);
    }
    return new Reserve(request, epoch, firstBlock, blocks, spent, resumed);
  }
}
