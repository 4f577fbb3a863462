package io.ashlar.controller.reconcile;

import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.util.stream.Stream;

/** Consistent queries of which clones depend on which snapshots. Thread-safe. */
public final class CloneSources {
  private final Records<VolumeRecord> volumes;

  CloneSources(Records<VolumeRecord> volumes) {
    this.volumes = volumes;
  }

  /**
   * Whether a clone or a pending rollback still reads the snapshot. A deleted volume is never
   * attached again, so its rollback does not count.
   */
  public boolean isNeeded(VolumeRecord volume, int snapshot) {
    return (volume.visible() && volume.membership().rollback() == snapshot)
        || madeFrom(volume.id(), snapshot).anyMatch(VolumeRecord::needsSource);
  }

  /** Whether a new clone's source snapshot is being kept. Call after storing the clone's record. */
  public boolean hasSource(VolumeRecord made) {
    return made.source().isEmpty()
        || Cluster.read(volumes, made.source().get().volume())
            .map(Versioned::value)
            .flatMap(
                volume ->
                    SnapshotChanges.staying(volume, made.source().get().forCopies().snapshot()))
            .isPresent();
  }

  /** The clones of a snapshot. */
  public Stream<VolumeRecord> madeFrom(VolumeId volume, int snapshot) {
    return volumes.listFor("source", volume.value()).stream()
        .map(Versioned::value)
        .filter(record -> record.source().filter(it -> it.is(volume, snapshot)).isPresent());
  }

  /** Whether a clone on this node is still being filled from the volume's replica there. */
  public boolean isSource(VolumeId volume, NodeId node) {
    return volumes.listFor("source", volume.value()).stream()
        .map(Versioned::value)
        .filter(VolumeRecord::needsSource)
        .filter(made -> made.source().orElseThrow().volume().equals(volume))
        .anyMatch(made -> made.replicas().stream().anyMatch(copy -> copy.node().equals(node)));
  }
}
