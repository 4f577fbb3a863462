package io.ashlar.wire;

import io.ashlar.block.BlockRequest.Kind;
import io.ashlar.block.BlockRequest.Status;
import io.ashlar.block.Payload;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.util.List;

/** The bodies of {@link Forwarded} messages; see docs/internals/protocol.md. */
final class ForwardedCodec {
  /** The index is the code that is sent: append only. */
  private static final List<Kind> KINDS =
      List.of(Kind.READ, Kind.WRITE, Kind.FLUSH, Kind.TRIM, Kind.ZERO);

  private static final List<Status> STATUSES =
      List.of(Status.OK, Status.IO_ERROR, Status.NO_SPACE, Status.INVALID);

  private ForwardedCodec() {}

  static Command write(Forwarded message, BodyWriter to) {
    return switch (message) {
      case Forwarded.Open m -> {
        to.i64(m.cluster()).text(m.volume().value()).text(m.from().value());
        to.i64(m.generation()).i64(m.instance()).i64(m.salt());
        yield Command.FORWARD_OPEN;
      }
      case Forwarded.Serving m -> {
        to.i64(m.sizeBytes()).i64(m.salt());
        yield Command.FORWARD_SERVING;
      }
      case Forwarded.Ping _ -> Command.FORWARD_PING;
      case Forwarded.Ended m -> {
        to.text(m.reason());
        yield Command.FORWARD_ENDED;
      }
      case Forwarded.Request m -> {
        to.u8(KINDS.indexOf(m.kind())).bool(m.fua()).i64(m.offsetBytes()).i64(m.lengthBytes());
        to.i32(crc(m.payload()));
        yield Command.FORWARD_REQUEST;
      }
      case Forwarded.Response m -> {
        to.u8(STATUSES.indexOf(m.status())).i32(crc(m.payload()));
        yield Command.FORWARD_RESPONSE;
      }
    };
  }

  static Forwarded.Open open(long request, BodyReader in) throws FrameException {
    return new Forwarded.Open(
        request,
        in.i64(),
        new VolumeId(in.text()),
        new NodeId(in.text()),
        in.i64(),
        in.i64(),
        in.i64());
  }

  static Forwarded.Request request(long request, BodyReader in, Payload payload)
      throws FrameException {
    Forwarded.Request read =
        new Forwarded.Request(
            request,
            ofCode(KINDS, in.u8()),
            in.bool(),
            in.i64(),
            in.i64(),
            verified(payload, in.i32()));
    boolean transfers = read.kind() == Kind.READ || read.kind() == Kind.WRITE;
    if (read.offsetBytes() < 0
        || read.lengthBytes() < 0
        || (transfers && read.lengthBytes() > Forwarded.DATA_BYTES_MAX)
        || (read.kind() == Kind.WRITE) != (payload != null)) {
      throw new FrameException(
          "a malformed " + read.kind() + " of " + read.lengthBytes() + " bytes");
    }
    return read;
  }

  static Forwarded.Response response(long request, BodyReader in, Payload payload)
      throws FrameException {
    return new Forwarded.Response(request, ofCode(STATUSES, in.u8()), verified(payload, in.i32()));
  }

  private static <T> T ofCode(List<T> values, int code) throws FrameException {
    FrameHeader.require(code < values.size(), "request kind or status %s", code);
    return values.get(code);
  }

  private static Payload verified(Payload payload, int crc) throws FrameException {
    if (crc(payload) != crc) {
      throw new FrameException("the payload does not match its checksum");
    }
    return payload;
  }

  private static int crc(Payload payload) {
    return payload == null ? 0 : FrameHeader.crc(payload.view(), 0, payload.lengthBytes());
  }
}
