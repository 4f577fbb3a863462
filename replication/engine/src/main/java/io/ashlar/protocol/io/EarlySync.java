package io.ashlar.protocol.io;

import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.ResponseHandler;
import io.ashlar.protocol.peer.SlowReplicaDetector;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Done;
import io.ashlar.wire.Message.Outcome;
import io.ashlar.wire.Message.Sync;
import java.util.ArrayList;
import java.util.List;

/**
 * A SYNC that follows a write before any flush asks for it, so that the commit takes one round trip
 * instead of two. Nothing depends on its success: a flush that it does not cover gets its own
 * round. Loop thread only.
 */
final class EarlySync {
  private final CoordinatorContext context;
  private final SyncedVersions synced;
  private final Runnable notCovered;
  private final SlowReplicaDetector.FanOut fanOut;
  private final List<SyncedVersions.Sent> pending = new ArrayList<>();

  /**
   * Sends it to the required members.
   *
   * @param notCovered called for a member whose sync did not wait for the writes before it
   */
  EarlySync(CoordinatorContext context, SyncedVersions synced, Runnable notCovered) {
    this.context = context;
    this.synced = synced;
    this.notCovered = notCovered;
    this.fanOut = new SlowReplicaDetector.FanOut(context.now());
    for (MemberLink member : context.members().of(context.sets().requiredMask())) {
      if (member.usable(context.epoch())) {
        send(synced.sending(member));
      }
    }
  }

  /** Whether the response that this member still owes may confirm the version. */
  boolean mayCover(MemberLink member, long version) {
    for (SyncedVersions.Sent sent : pending) {
      if (sent.member() == member && sent.streamed() >= version && synced.isCurrent(sent)) {
        return true;
      }
    }
    return false;
  }

  private void send(SyncedVersions.Sent sent) {
    pending.add(sent);
    sent.member()
        .send(
            new Sync(context.members().nextRequest(), sent.epoch(), sent.watermark()),
            new ResponseHandler() {
              @Override
              public void onResponse(Message response, long now) {
                pending.remove(sent);
                received(sent, response, now);
              }

              @Override
              public void onDisconnect() {
                pending.remove(sent);
              }
            },
            context.now());
  }

  private void received(SyncedVersions.Sent sent, Message response, long now) {
    MemberLink member = sent.member();
    if (response instanceof Done done && done.outcome() == Outcome.OK) {
      context
          .monitor()
          .recordResponse(member, member.latency().flushes(), fanOut, pending.isEmpty());
      if (!synced.confirmed(sent, done)) {
        notCovered.run();
      }
    } else if (response instanceof Done) {
      context.monitor().memberFailed(member);
    } else {
      context.members().handleRefusal(member, response, now);
    }
  }
}
