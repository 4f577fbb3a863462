package io.ashlar.node.frontend.fuse;

import io.ashlar.block.BlockRequest;
import io.ashlar.block.BlockRequest.Kind;
import io.ashlar.block.BlockRequest.Status;
import io.ashlar.block.Payload;
import io.ashlar.sys.FuseChannel;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Translates one connection's FUSE requests into block requests, and replies. Loop thread only. */
final class FuseRequests {
  private final FuseChannel channel;
  private final FuseReplyQueue replies;
  private final FuseFile file;
  private final FuseMemory.Share share;
  private final Consumer<BlockRequest> device;
  private final FuseAnswers answers = new FuseAnswers();
  private int inFlight;
  private Runnable onIdle = () -> {};

  FuseRequests(
      FuseChannel channel,
      FuseReplyQueue replies,
      FuseFile file,
      FuseMemory.Share share,
      Consumer<BlockRequest> device) {
    this.channel = channel;
    this.replies = replies;
    this.file = file;
    this.share = share;
    this.device = device;
  }

  /** Handles the request in the loop's current frame. */
  void handle(ByteBuffer request) {
    long unique = FuseWire.unique(request);
    int result = file.answer(request, answers.out(), FuseAnswers.bodyIndex());
    if (result == FuseFile.NOT_MINE) {
      submit(request, unique);
    } else if (result >= 0) {
      answers.body(channel, unique, result);
    } else if (result != FuseFile.NO_ANSWER) {
      answers.error(channel, unique, -result);
    }
  }

  boolean isIdle() {
    return inFlight == 0;
  }

  /** Runs the action once every request so far has its reply, at least in the queue. */
  void whenIdle(Runnable action) {
    onIdle = action;
    if (inFlight == 0) {
      action.run();
    }
  }

  /** Whether a reply that bypasses the queue could not be written. */
  boolean hasFailed() {
    return answers.hasFailed();
  }

  private void submit(ByteBuffer request, long unique) {
    BlockRequest translated =
        switch (FuseWire.opcode(request)) {
          case FuseWire.READ -> read(request, unique);
          case FuseWire.WRITE -> write(request, unique);
          case FuseWire.FSYNC -> withoutData(unique, Kind.FLUSH, 0, 0);
          case FuseWire.FALLOCATE -> fallocate(request, unique);
          default -> null;
        };
    if (translated == null) {
      answers.error(channel, unique, FuseWire.EOPNOTSUPP);
    } else {
      inFlight++;
      device.accept(translated);
    }
  }

  /** Null for an unsupported mode. */
  private BlockRequest fallocate(ByteBuffer request, long unique) {
    long offset = FuseWire.offsetBytes(request);
    long length = FuseWire.fallocateLengthBytes(request);
    return switch (FuseWire.fallocateMode(request)) {
      case FuseWire.FALLOCATE_KEEP_SIZE | FuseWire.FALLOCATE_PUNCH_HOLE ->
          withoutData(unique, Kind.TRIM, offset, length);
      case FuseWire.FALLOCATE_KEEP_SIZE | FuseWire.FALLOCATE_ZERO_RANGE ->
          withoutData(unique, Kind.ZERO, offset, length);
      default -> null;
    };
  }

  private BlockRequest withoutData(long unique, Kind kind, long offset, long length) {
    return new BlockRequest(
        kind, offset, length, false, null, (status, data) -> complete(unique, status, data));
  }

  private BlockRequest read(ByteBuffer request, long unique) {
    int size = FuseWire.sizeBytes(request);
    share.take(size);
    return new BlockRequest(
        Kind.READ,
        FuseWire.offsetBytes(request),
        size,
        false,
        null,
        (status, data) -> {
          complete(unique, status, data);
          share.give(size);
        });
  }

  private BlockRequest write(ByteBuffer request, long unique) {
    int size = FuseWire.sizeBytes(request);
    if (size < 0 || size > FuseWire.lengthBytes(request) - FuseWire.LEAD_BYTES) {
      throw new IllegalStateException("WRITE of " + size + " bytes with less data");
    }
    boolean fua = (FuseWire.writeOpenFlags(request) & FuseWire.O_DSYNC) != 0;
    return new BlockRequest(
        Kind.WRITE,
        FuseWire.offsetBytes(request),
        size,
        fua,
        share.payload(size),
        (status, data) -> {
          if (status == Status.OK) {
            replies.written(unique, size);
            replied();
          } else {
            complete(unique, status, data);
          }
        });
  }

  /** Takes the data over. */
  private void complete(long unique, Status status, Payload data) {
    if (status == Status.OK && data != null) {
      replies.data(unique, data);
    } else {
      if (data != null) {
        data.release();
      }
      replies.status(unique, errno(status));
    }
    replied();
  }

  private void replied() {
    if (--inFlight == 0) {
      onIdle.run();
    }
  }

  private static int errno(Status status) {
    return switch (status) {
      case OK -> 0;
      case NO_SPACE -> FuseWire.ENOSPC;
      case IO_ERROR, INVALID, SHUT_DOWN -> FuseWire.EIO;
    };
  }
}
