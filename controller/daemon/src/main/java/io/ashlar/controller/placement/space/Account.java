package io.ashlar.controller.placement.space;

import io.ashlar.controller.placement.Candidate;
import io.ashlar.controller.state.PoolState;
import java.util.List;

/**
 * One pool and the claims on it.
 *
 * @param committedBytes a lower bound of the pool's content once all copies are complete
 */
public record Account(Candidate node, PoolState pool, List<Claim> claims, long committedBytes) {
  public PoolId id() {
    return new PoolId(node.id(), pool.name());
  }

  /** A daemon that is starting reports a size of zero, which is no shortage. */
  public boolean isMeasured() {
    return pool.totalBytes() > 0;
  }

  /** Free space once the claims of this kind, and of those with priority over it, are met. */
  public long freeAfter(Claim.Kind kind) {
    long free = pool.freeBytes();
    for (Claim claim : claims) {
      free -= claim.kind().compareTo(kind) <= 0 ? claim.pendingBytes() : 0;
    }
    return free;
  }
}
