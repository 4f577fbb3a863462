package io.ashlar.controller.csi;

import io.ashlar.controller.internal.volume.ClaimLabelSync;
import io.ashlar.controller.orchestrator.Claims;
import io.ashlar.controller.orchestrator.Events;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.env.Clock;

/**
 * @deprecated use {@link ClaimLabelSync}
 */
@Deprecated
public final class LabelSync {
  private final ClaimLabelSync sync;

  public LabelSync(Cluster cluster, Claims claims, Events events, Clock clock) {
    this.sync = new ClaimLabelSync(cluster, claims, events, clock);
  }

  public void step() {
    sync.step();
  }
}
