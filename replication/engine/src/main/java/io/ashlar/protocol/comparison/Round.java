package io.ashlar.protocol.comparison;

import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.ResponseHandler;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.wire.Message;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongFunction;

/** The same request to each compared replica, and their responses. Loop thread only. */
final class Round {
  private final List<MemberLink> members;
  private final long[] connections;
  private final Message[] responses;
  private int pending;

  /** A slow index read must not evict a replica, so the requests have no timeout. */
  Round(CoordinatorContext context, List<MemberLink> members, LongFunction<Message> request) {
    this.members = members;
    this.connections = members.stream().mapToLong(MemberLink::connection).toArray();
    this.responses = new Message[members.size()];
    this.pending = members.size();
    for (int i = 0; i < members.size(); i++) {
      members
          .get(i)
          .sendUntimed(
              request.apply(context.members().nextRequest()), handler(context, i), context.now());
    }
  }

  private ResponseHandler handler(CoordinatorContext context, int index) {
    return new ResponseHandler() {
      @Override
      public void onResponse(Message response, long now) {
        pending--;
        responses[index] = response;
        context.members().handleRefusal(members.get(index), response, now);
      }

      @Override
      public void onDisconnect() {
        pending--;
      }
    };
  }

  boolean isPending() {
    return pending > 0;
  }

  /** Whether these are the members that were asked, and none has reconnected since. */
  boolean isFrom(List<MemberLink> current) {
    return members.equals(current)
        && Arrays.equals(connections, current.stream().mapToLong(MemberLink::connection).toArray());
  }

  /** Whether a replica could not read its index. */
  boolean hasFailure() {
    return Arrays.stream(responses)
        .anyMatch(
            it -> it instanceof Message.Done done && done.outcome() == Message.Outcome.FAILED);
  }

  /** In the order of the members; empty unless all have this type. */
  <T> List<T> responses(Class<T> type) {
    return Arrays.stream(responses).allMatch(type::isInstance)
        ? Arrays.stream(responses).map(type::cast).toList()
        : List.of();
  }
}
