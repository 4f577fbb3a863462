package io.ashlar.controller.protection.trash;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.placement.space.PoolId;
import io.ashlar.controller.placement.space.SpaceView;
import io.ashlar.controller.placement.space.TrashSpace;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.state.TrashEntry;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.ByteSizes;

/**
 * Purges the oldest volumes in the trash of a pool that has refused a replica or the data of a live
 * volume. One thread of every controller, since each creates volumes.
 */
public final class TrashReclaimer {
  private final Cluster cluster;
  private final Events events;
  private final TrashSpace trash;

  public TrashReclaimer(Cluster cluster, Events events) {
    this.cluster = cluster;
    this.events = events;
    this.trash = cluster.space().trash();
  }

  public void step() {
    trash.takeRequests().forEach(this::serve);
  }

  private void serve(TrashSpace.Request request) {
    PoolId pool = request.pool();
    for (Versioned<VolumeRecord> volume : trash.yielding()) {
      if (trash.freedBytes(pool, SpaceView.SETTLE) >= request.bytes()) {
        return;
      }
      long bytes = trash.bytesOf(volume.value(), pool);
      if (bytes == 0 || !cluster.isVerified(volume.value())) {
        continue;
      }
      if (!trash.purge(volume)) {
        return; // it may still be the oldest, so no younger one takes its turn
      }
      events.node(
          pool.node(),
          Events.warning(
              "TrashPurged",
              "Volume %s was purged from the trash early to free %s, because the pool of node %s"
                  + " had no space for %s.",
              TrashEntry.displayName(volume.value()),
              ByteSizes.roundedUp(bytes),
              pool,
              request.purpose()));
    }
  }
}
