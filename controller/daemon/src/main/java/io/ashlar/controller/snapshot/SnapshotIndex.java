package io.ashlar.controller.snapshot;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.request.Deadline;
import io.ashlar.controller.cluster.request.VolumeWatch;
import io.ashlar.controller.metadata.CachedRecords;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.SnapshotTerms;
import io.ashlar.controller.state.VolumeRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Finds volumes by {@link SnapshotTerms}, at a cost that does not grow with the number of volumes.
 */
public final class SnapshotIndex {
  /** A healthy watch needs milliseconds. */
  private static final Duration WATCH_TIMEOUT = Duration.ofSeconds(1);

  private final Cluster cluster;
  private final VolumeWatch watch;

  public SnapshotIndex(Cluster cluster, VolumeWatch watch) {
    this.cluster = cluster;
    this.watch = watch;
  }

  /** Reads no record. May lag behind another controller. */
  List<Versioned<VolumeRecord>> cached(String term) {
    return cluster.volumes().cached().withTerm(term);
  }

  /** Current records. May miss a volume that another controller has just given the term. */
  List<Versioned<VolumeRecord>> find(String term) {
    return reread(cached(term), term);
  }

  /**
   * Current records, including every volume that had the term when {@code written} was stored.
   * Falls back to {@link #scan} if the watch does not deliver that record in time.
   */
  List<Versioned<VolumeRecord>> findAsOf(
      Versioned<VolumeRecord> written, String term, Deadline deadline) {
    CachedRecords<VolumeRecord> cache = cluster.volumes().cached();
    if (!cache.isLoaded()) {
      return scan(term);
    }
    return watch
        .until(
            written.key(),
            deadline.atMost(WATCH_TIMEOUT),
            () -> cache.withTermAsOf(written, term),
            Optional::isPresent)
        .map(found -> reread(found, term))
        .orElseGet(() -> scan(term));
  }

  /** Consistent, but reads every volume record. */
  List<Versioned<VolumeRecord>> scan(String term) {
    return cluster.volumes().list().stream().filter(volume -> has(volume, term)).toList();
  }

  private List<Versioned<VolumeRecord>> reread(List<Versioned<VolumeRecord>> volumes, String term) {
    return volumes.stream()
        .flatMap(volume -> cluster.volumes().get(volume.key()).stream())
        .filter(volume -> has(volume, term))
        .toList();
  }

  private static boolean has(Versioned<VolumeRecord> volume, String term) {
    return volume.value().secondaryTerms().contains(term);
  }
}
