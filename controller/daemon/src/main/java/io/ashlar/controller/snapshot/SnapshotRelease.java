package io.ashlar.controller.snapshot;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.UnrecordedReplicas;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.metadata.UnreadableRecord;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.env.Clock;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a deleted snapshot can leave its record. That needs a consistent listing of all
 * volumes, which a schedule would otherwise cause once for each of them. Any listing that already
 * shows the snapshot as going will do, because a later clone sees that mark and is not created. So
 * one listing serves many deletions. Thread-safe.
 */
final class SnapshotRelease {
  private static final long LISTING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final Duration LISTING_KEPT = Duration.ofSeconds(10);

  private record Listing(
      List<Versioned<VolumeRecord>> volumes, List<UnreadableRecord> unreadable, long atNanos) {
    boolean showsGoing(VolumeId volume, int snapshot) {
      return volumes.stream()
          .map(Versioned::value)
          .filter(it -> it.id().equals(volume))
          .anyMatch(
              it -> it.snapshots().numbered(snapshot).filter(VolumeSnapshot::isGoing).isPresent());
    }
  }

  private final Cluster cluster;
  private final Clock clock;
  private volatile Optional<Listing> latest = Optional.empty();

  SnapshotRelease(Cluster cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
  }

  /** False also while the latest listing is too old to tell and too young to be replaced. */
  boolean isUnused(VolumeRecord volume, int snapshot) {
    if (cluster.cloneSources().among(cluster.volumes().cached().all()).isNeeded(volume, snapshot)
        || UnrecordedReplicas.mayRead(cluster, volume)) {
      return false;
    }
    Listing listing =
        latest
            .filter(it -> clock.nanos() - it.atNanos < LISTING_INTERVAL_NANOS)
            .orElseGet(this::list);
    return listing.showsGoing(volume.id(), snapshot)
        && listing.unreadable.stream().noneMatch(it -> it.mayMention("source", volume.id().value()))
        && !cluster.cloneSources().among(listing.volumes).isNeeded(volume, snapshot);
  }

  private Listing list() {
    List<UnreadableRecord> unreadable = new ArrayList<>();
    Listing listing =
        new Listing(cluster.volumes().list(unreadable::add), unreadable, clock.nanos());
    latest = Optional.of(listing);
    var _ = cluster.platform().after(LISTING_KEPT, "snapshot-release", this::forget);
    return listing;
  }

  /**
   * An old listing would keep deleted volumes in memory. Forgetting a new one only costs another.
   */
  private void forget() {
    latest = Optional.empty();
  }
}
