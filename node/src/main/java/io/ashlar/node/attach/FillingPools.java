package io.ashlar.node.attach;

import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.control.v1.PoolName;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.node.agent.HeartbeatListener;
import java.util.Set;
import java.util.function.Consumer;

/** The cluster's pools that are about to fill, as a controller last named them. Thread-safe. */
public final class FillingPools implements HeartbeatListener {
  private volatile Set<PoolName> pools = Set.of();

  @Override
  public Consumer<HeartbeatReply> sending(HeartbeatRequest.Builder request) {
    return reply -> pools = Set.copyOf(reply.getFillingPoolsList());
  }

  boolean holdReplicaOf(Membership volume) {
    return !pools.isEmpty() && volume.members().stream().anyMatch(this::hold);
  }

  private boolean hold(Member member) {
    return member.inSync()
        && pools.contains(
            PoolName.newBuilder().setNodeId(member.node().value()).setName(member.pool()).build());
  }
}
