package io.ashlar.protocol.io;

import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.ResponseHandler;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.wire.Message;
import io.ashlar.wire.Reserve;

/**
 * Asks the members that have run out of credit whether the next write may use their pools' reserve.
 * Only they know whether it replaces blocks or adds them. Loop thread only.
 */
final class ReserveRequests {
  private final CoordinatorContext context;

  /** By slot, the last request. */
  private final Request[] requests = new Request[Long.SIZE];

  ReserveRequests(CoordinatorContext context) {
    this.context = context;
  }

  /**
   * Whether the member has responded for this write, so that its shortage is final. Asks if not.
   */
  boolean isAnswered(MemberLink member, WriteOp op) {
    if (op.creditBlocks() > Reserve.BLOCKS_MAX) {
      return true;
    }
    Request last = requests[member.slot()];
    if (last != null && last.op == op && last.member == member) {
      return last.answered;
    }
    Request next = new Request(member, op);
    requests[member.slot()] = next;
    member.send(
        new Reserve(
            context.members().nextRequest(),
            context.epoch(),
            op.firstBlock,
            op.creditBlocks(),
            member.credit().spentBlocks(),
            context.members().isResumed(member)),
        next,
        context.now());
    return false;
  }

  private final class Request implements ResponseHandler {
    private final MemberLink member;
    private WriteOp op;
    private boolean answered;

    Request(MemberLink member, WriteOp op) {
      this.member = member;
      this.op = op;
    }

    @Override
    public void onResponse(Message response, long now) {
      if (response instanceof Message.Done) {
        answered = true;
      } else {
        op = null;
        context.members().handleRefusal(member, response, now);
      }
    }

    @Override
    public void onDisconnect() {
      op = null;
    }
  }
}
