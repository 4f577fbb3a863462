package io.ashlar.node.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Holds each reply that acknowledges an attribute change until that change is durable, and each
 * successful COMMIT until the file's other syncs have ended. Other replies overtake them, as RPC
 * allows, and only their first bytes are copied. Write verifiers get the generation of {@link
 * WritebackErrors}.
 */
final class ReplyGate extends ChannelInboundHandlerAdapter {
  private static final int HEAD_BYTES = 1024;

  private final Supplier<CompletableFuture<Void>> commitAttributes;
  private final CallTracker calls;

  /** Committed replies that wait for the end of the record being relayed. */
  private final Queue<ByteBuf> released = new ArrayDeque<>();

  /** What has not been passed on of the current record. */
  private final ByteBuf pending = Unpooled.buffer(HEAD_BYTES);

  /** A generation, and the index in a record of the verifier that gets it. */
  private record Stamp(int index, CompletableFuture<Long> generation) {
    void applyTo(ByteBuf record) {
      record.setLong(index, record.getLong(index) ^ generation.join());
    }
  }

  private enum State {
    INSPECTING,
    PASSING,
    HOLDING
  }

  private State state = State.INSPECTING;

  /** While holding: whether the record changes attributes. */
  private boolean setsAttributes;

  /** While holding: the record's write verifier, if that still lacks its generation. */
  private Optional<Stamp> stamp = Optional.empty();

  /** Of the current fragment: its length, and the sign bit if it ends the record. */
  private int marker;

  private int markerBytesLeft = Integer.BYTES;
  private int bodyBytesLeft;

  /** Complete replies that wait for a commit or a generation. */
  private int held;

  ReplyGate(Supplier<CompletableFuture<Void>> commitAttributes, CallTracker calls) {
    this.commitAttributes = commitAttributes;
    this.calls = calls;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf in = (ByteBuf) message;
    try {
      while (in.isReadable()) {
        advance(context, nextPiece(in));
      }
    } finally {
      in.release();
    }
  }

  /** Stops forwarding calls. Returns whether every forwarded call's reply has been passed on. */
  boolean quiesce() {
    return calls.quiesce() && state == State.INSPECTING && held == 0 && released.isEmpty();
  }

  /** How many of the next bytes need no inspection. */
  int passableBytes() {
    return state == State.PASSING && markerBytesLeft == 0 ? bodyBytesLeft : 0;
  }

  /** At most {@link #passableBytes} have been relayed past this handler. */
  void passed(ChannelHandlerContext context, int bytes) {
    bodyBytesLeft -= bytes;
    if (bodyBytesLeft == 0) {
      endFragment(context);
    }
  }

  private ByteBuf nextPiece(ByteBuf in) {
    if (markerBytesLeft > 0) {
      marker = marker << 8 | in.getUnsignedByte(in.readerIndex());
      markerBytesLeft--;
      bodyBytesLeft = marker & Integer.MAX_VALUE;
      return in.readSlice(1);
    }
    int length = Math.min(bodyBytesLeft, in.readableBytes());
    if (state == State.INSPECTING) {
      length = Math.min(length, HEAD_BYTES - pending.readableBytes());
    }
    bodyBytesLeft -= length;
    return in.readSlice(length);
  }

  private void advance(ChannelHandlerContext context, ByteBuf piece) {
    if (state == State.PASSING) {
      context.fireChannelRead(piece.retain());
    } else {
      pending.writeBytes(piece);
    }
    boolean fragmentEnds = markerBytesLeft == 0 && bodyBytesLeft == 0;
    if (state == State.INSPECTING && (fragmentEnds || pending.readableBytes() == HEAD_BYTES)) {
      inspect(context);
    }
    if (fragmentEnds) {
      endFragment(context);
    }
  }

  private void endFragment(ChannelHandlerContext context) {
    markerBytesLeft = Integer.BYTES;
    if (marker < 0) {
      endRecord(context);
    }
  }

  private void inspect(ChannelHandlerContext context) {
    NfsReply.correctDirectoryDelegation(message());
    NfsReply.Kind kind = NfsReply.classify(message());
    OptionalInt xid = NfsReply.xid(message());
    Optional<CallTracker.Pending> call =
        xid.isEmpty()
            ? Optional.empty()
            : calls.responded(context, xid.getAsInt(), NfsReply.reportsSystemError(message()));
    if (call.isEmpty() && kind == NfsReply.Kind.COMMIT_FAILED) {
      calls.unknownCommitFailed();
    }
    stamp = call.flatMap(it -> stampFor(context, it));
    if (stamp.isPresent() && stamp.get().generation().isDone()) {
      stamp.get().applyTo(pending);
      stamp = Optional.empty();
    }
    setsAttributes = kind == NfsReply.Kind.SETS_ATTRIBUTES;
    state = setsAttributes || stamp.isPresent() ? State.HOLDING : State.PASSING;
    if (state == State.PASSING) {
      context.fireChannelRead(takePending());
    }
  }

  /** The start of the current record, after its marker. */
  private ByteBuf message() {
    return pending.slice().skipBytes(Integer.BYTES);
  }

  private Optional<Stamp> stampFor(ChannelHandlerContext context, CallTracker.Pending call) {
    OptionalInt index = NfsReply.verifierIndex(message());
    if (index.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Stamp(
            index.getAsInt(),
            call.call().kind() == NfsCall.Kind.COMMIT
                ? calls.committedGeneration(context, call.call())
                : CompletableFuture.completedFuture(call.generation())));
  }

  private void endRecord(ChannelHandlerContext context) {
    if (state == State.HOLDING) {
      hold(context, takePending());
    }
    state = State.INSPECTING;
    passReleased(context);
  }

  private void hold(ChannelHandlerContext context, ByteBuf reply) {
    CompletableFuture<Void> durable =
        setsAttributes ? commitAttributes.get() : CompletableFuture.completedFuture(null);
    Optional<Stamp> late = stamp;
    held++;
    CompletableFuture<?> stamped = late.isPresent() ? late.get().generation() : durable;
    var _ =
        CompletableFuture.allOf(durable, stamped)
            .whenCompleteAsync(
                (_, failure) -> {
                  held--;
                  if (failure == null) {
                    late.ifPresent(it -> it.applyTo(reply));
                    released.add(reply);
                    passReleased(context);
                    context.fireChannelReadComplete();
                  } else {
                    Sockets.close(context.channel()); // the client repeats its call
                  }
                },
                context.executor());
  }

  private void passReleased(ChannelHandlerContext context) {
    while (state != State.PASSING && !released.isEmpty()) {
      context.fireChannelRead(released.remove());
    }
  }

  /** On the heap, so a closed connection has nothing to release. */
  private ByteBuf takePending() {
    ByteBuf taken = pending.copy();
    pending.clear();
    return taken;
  }
}
