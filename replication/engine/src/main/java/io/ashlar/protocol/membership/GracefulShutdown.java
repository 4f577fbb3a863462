package io.ashlar.protocol.membership;

import io.ashlar.block.BlockRequest.Status;
import io.ashlar.protocol.io.FlushPath;
import io.ashlar.protocol.io.WritePipeline;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.ResponseHandler;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Done;
import io.ashlar.wire.Message.Outcome;
import io.ashlar.wire.Message.Release;

/**
 * Graceful shutdown of an idle coordinator: flushes, then releases every lease so that the members
 * mark themselves closed. Only then may the coordinator deregister. Loop thread only.
 */
public final class GracefulShutdown {
  private final CoordinatorContext context;
  private final WritePipeline writes;
  private boolean flushStarted;
  private boolean flushed;
  private long sentMask;
  private long releasedMask;

  public GracefulShutdown(CoordinatorContext context, WritePipeline writes) {
    this.context = context;
    this.writes = writes;
  }

  /** Returns true once every required member has been released. */
  public boolean pump(FlushPath flushes) {
    if (!flushStarted) {
      flushStarted = true;
      flushes.flushForShutdown(status -> flushed = status == Status.OK);
    }
    if (flushed) {
      releaseAll();
    }
    return flushed && (context.sets().requiredMask() & ~releasedMask) == 0;
  }

  private void releaseAll() {
    for (MemberLink member : context.members().all()) {
      boolean wanted = (context.sets().requiredMask() & ~sentMask & member.bit()) != 0;
      if (wanted && member.usable(context.epoch())) {
        sentMask |= member.bit();
        release(member);
      }
    }
  }

  private void release(MemberLink member) {
    member.lease().drop();
    member.send(
        new Release(context.members().nextRequest(), context.epoch(), writes.watermark(), true),
        new ResponseHandler() {
          @Override
          public void onResponse(Message response, long now) {
            if (response instanceof Done done && done.outcome() == Outcome.OK) {
              releasedMask |= member.bit();
            } else if (response instanceof Done) {
              context.monitor().memberFailed(member);
            } else {
              context.members().handleRefusal(member, response, now);
            }
          }

          @Override
          public void onDisconnect() {
            sentMask &= ~member.bit();
          }
        },
        context.now());
  }
}
