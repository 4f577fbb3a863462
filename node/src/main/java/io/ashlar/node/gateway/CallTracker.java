package io.ashlar.node.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Follows the WRITE and COMMIT calls on one connection to the server, for {@link WritebackErrors}.
 * The connection outlives its client until the server has responded to every sync, because a
 * failure that is never read would be lost. Event loop only.
 */
final class CallTracker extends ChannelDuplexHandler {
  /** The user event that tells the relay to close the client's connection. */
  enum Event {
    DRAINING
  }

  /** How long a successful COMMIT waits for the file's other syncs. */
  static final Duration SYNC_WAIT_MAX = Duration.ofMinutes(2);

  private static final int HEAD_BYTES = 1024;

  /** Bounds the map; Linux uses at most 1,024 slots. */
  private static final int SLOTS_MAX = 1 << 12;

  /**
   * @param generation of the file when the call was forwarded
   * @param sync complete from the start, unless the call syncs
   */
  record Pending(NfsCall call, long generation, CompletableFuture<Void> sync) {}

  private final WritebackErrors errors;
  private final Runnable restartServer;
  private final Map<Integer, Pending> byXid = new HashMap<>();
  private final Set<Integer> unanswered = new HashSet<>();
  private final Map<Integer, Integer> firstSequenceBySlot = new HashMap<>();
  private final ByteBuf head = Unpooled.buffer(HEAD_BYTES);

  /** Of the current fragment: its length, and the sign bit if it ends the record. */
  private int marker;

  private int markerBytesLeft = Integer.BYTES;
  private int bodyBytesLeft;
  private boolean inspected;

  /** The call of the current record. */
  private Optional<Pending> incomplete = Optional.empty();

  private boolean draining;
  private boolean isInRecord;
  private boolean forwardsCalls = true;

  CallTracker(WritebackErrors errors, Runnable restartServer) {
    this.errors = errors;
    this.restartServer = restartServer;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (draining) {
      ReferenceCountUtil.release(message);
      promise.trySuccess();
      return;
    }
    ByteBuf bytes = ((ByteBuf) message).slice();
    while (bytes.isReadable() && (forwardsCalls || isInRecord)) {
      follow(bytes);
    }
    ByteBuf followed = (ByteBuf) message;
    var _ =
        context.write(
            followed.writerIndex(followed.writerIndex() - bytes.readableBytes()), promise);
  }

  /**
   * Drops the calls after the current one, which the client will send to the next server. Returns
   * whether the server has responded to all others.
   */
  boolean quiesce() {
    forwardsCalls = false;
    return !isInRecord && unanswered.isEmpty();
  }

  private void follow(ByteBuf bytes) {
    isInRecord = true;
    if (markerBytesLeft > 0) {
      marker = marker << 8 | bytes.readUnsignedByte();
      markerBytesLeft--;
      bodyBytesLeft = marker & Integer.MAX_VALUE;
      passed(0);
    } else {
      int length = Math.min(bodyBytesLeft, bytes.readableBytes());
      head.writeBytes(bytes.readSlice(length), Math.min(length, HEAD_BYTES - head.writerIndex()));
      passed(length);
    }
  }

  /** How many of the next bytes need no inspection. */
  int passableBytes() {
    return inspected && markerBytesLeft == 0 && !draining ? bodyBytesLeft : 0;
  }

  /** At most {@link #passableBytes} have been relayed past this handler. */
  void passed(int bytes) {
    bodyBytesLeft -= bytes;
    boolean fragmentEnds = markerBytesLeft == 0 && bodyBytesLeft == 0;
    boolean recordEnds = fragmentEnds && marker < 0;
    if (!inspected && (recordEnds || head.writerIndex() == HEAD_BYTES)) {
      inspected = true;
      NfsCall.xid(head).ifPresent(unanswered::add);
      incomplete = NfsCall.parse(head.slice()).map(this::register);
    }
    if (fragmentEnds) {
      markerBytesLeft = Integer.BYTES;
    }
    if (recordEnds) {
      isInRecord = false;
      inspected = false;
      incomplete = Optional.empty();
      head.clear();
    }
  }

  private Pending register(NfsCall call) {
    return byXid.computeIfAbsent(
        call.xid(),
        _ -> {
          long generation = errors.generation(call.file());
          boolean unknown = mayBeReplayed(call) && generation != 0;
          return new Pending(
              call,
              unknown ? WritebackErrors.UNKNOWN_GENERATION : generation,
              call.syncs()
                  ? errors.beginSync(call.file())
                  : CompletableFuture.completedFuture(null));
        });
  }

  /**
   * After a reconnect, the server may answer the first call of each slot from its reply cache. That
   * WRITE was executed earlier, perhaps before a failure.
   */
  private boolean mayBeReplayed(NfsCall call) {
    if (call.slot() < 0 || call.slot() >= SLOTS_MAX) {
      return false;
    }
    return firstSequenceBySlot.computeIfAbsent(call.slot(), _ -> call.sequence())
        == call.sequence();
  }

  /**
   * The server has responded. Empty if the call was no WRITE or COMMIT.
   *
   * @param failed whether the response may stand for a writeback error
   */
  Optional<Pending> responded(ChannelHandlerContext context, int xid, boolean failed) {
    unanswered.remove(xid);
    Optional<Pending> pending = Optional.ofNullable(byXid.remove(xid));
    pending.ifPresent(it -> end(it, failed));
    if (draining && !awaitsSync()) {
      var _ = context.channel().close();
    }
    return pending;
  }

  private void end(Pending pending, boolean failed) {
    if (failed && pending.call().syncs()) {
      errors.failed(pending.call().file());
    }
    pending.sync().complete(null);
  }

  private boolean awaitsSync() {
    return byXid.values().stream().anyMatch(it -> it.call().syncs());
  }

  /** The generation for a successful COMMIT, once no other sync can have consumed its error. */
  CompletableFuture<Long> committedGeneration(ChannelHandlerContext context, NfsCall commit) {
    CompletableFuture<Void> others = errors.presentSyncs(commit.file());
    if (!others.isDone()) {
      Future<?> timeout =
          context.executor().schedule(restartServer, SYNC_WAIT_MAX.toNanos(), TimeUnit.NANOSECONDS);
      var _ = others.thenRun(() -> timeout.cancel(false));
    }
    return others.thenApply(_ -> errors.generation(commit.file()));
  }

  /** A COMMIT of an unknown file has failed, so all files need a new verifier. */
  void unknownCommitFailed() {
    restartServer.run();
  }

  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    // The server never executes a call whose end it does not receive.
    incomplete.ifPresent(it -> end(it, false));
    incomplete.ifPresent(it -> byXid.remove(it.call().xid()));
    incomplete = Optional.empty();
    if (!awaitsSync() || !context.channel().isActive()) {
      var _ = context.close(promise);
      return;
    }
    if (!draining) {
      draining = true;
      context.flush();
      context.fireUserEventTriggered(Event.DRAINING);
      context.channel().config().setAutoRead(true);
    }
    promise.trySuccess();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    byXid.values().forEach(it -> end(it, true));
    byXid.clear();
    context.fireChannelInactive();
  }
}
