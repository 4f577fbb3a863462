package io.ashlar.controller.protection.rewind;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.request.Checks;
import io.ashlar.controller.cluster.request.VolumeRecords;
import io.ashlar.controller.recovery.CatalogPublisher;
import io.ashlar.controller.snapshot.TakenSnapshot;
import io.ashlar.controller.state.Exclusion;
import io.ashlar.controller.state.Rewind;
import io.ashlar.controller.state.VolumeRecord;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Requests and cancels the rollback of a detached volume. Both throw STALE if {@code atRevision} is
 * given and the record has changed since.
 */
public record RollbackService(Cluster cluster, VolumeRecords records) {
  /** Below the time that the API gives a request. */
  private static final Duration LISTING_TIME = Duration.ofSeconds(5);

  /**
   * Starts a detached volume's rollback, if the pools have space for it. Newer snapshots remain.
   */
  public void rollBack(String volumeId, TakenSnapshot to, OptionalLong atRevision) {
    if (!to.volume().id().value().equals(volumeId)) {
      throw Checks.invalid("snapshot %s belongs to volume %s", to.id(), to.volume().id());
    }
    VolumeRecord volume = records.require(volumeId).value();
    Exclusion.require(volume, Exclusion.Request.ROLLBACK);
    new Rollbacks(cluster)
        .request(
            volume,
            to.snapshot(),
            LISTING_TIME,
            false,
            change ->
                records.update(
                    volumeId,
                    atRevision,
                    now -> {
                      Exclusion.require(now, Exclusion.Request.ROLLBACK);
                      VolumeRecord next = change.apply(now);
                      // An ended rewind to the same snapshot would pass for this rollback's owner.
                      return Rewind.isRollingBack(next) && !Rewind.isRollingBack(now)
                          ? next.withoutRewind()
                          : next;
                    }));
  }

  /**
   * Cancels the pending rollback of a detached volume.
   *
   * @param force accept a volume that may be partly rolled back
   */
  public void cancel(String volumeId, boolean force, OptionalLong atRevision) {
    var _ = records.require(volumeId);
    records
        .update(volumeId, atRevision, record -> RollbackTransitions.cancel(record, force))
        .ifPresent(it -> CatalogPublisher.publishNow(cluster, it));
  }
}
