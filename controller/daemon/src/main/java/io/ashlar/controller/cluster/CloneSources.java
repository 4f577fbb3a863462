package io.ashlar.controller.cluster;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.metadata.UnreadableRecord;
import io.ashlar.controller.state.Rewind;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.SourceLink;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Consistent queries of which clones depend on which snapshots. Thread-safe. */
public final class CloneSources {
  private static final Predicate<VolumeRecord> LINKED = SourceLink::isLinked;

  private final Records<VolumeRecord> volumes;

  private final Optional<List<Versioned<VolumeRecord>>> listing;

  CloneSources(Records<VolumeRecord> volumes) {
    this(volumes, Optional.empty());
  }

  private CloneSources(
      Records<VolumeRecord> volumes, Optional<List<Versioned<VolumeRecord>>> listing) {
    this.volumes = volumes;
    this.listing = listing;
  }

  /** Looks for a snapshot's clones in these records instead of the store. */
  public CloneSources among(List<Versioned<VolumeRecord>> records) {
    return new CloneSources(volumes, Optional.of(records));
  }

  /**
   * Whether a clone or a pending rollback still reads the snapshot. A purged volume is never
   * attached again, so its rollback does not count.
   */
  public boolean isNeeded(VolumeRecord volume, int snapshot) {
    return ((volume.visible() || volume.trashed()) && volume.membership().rollback() == snapshot)
        || Rewind.needs(volume, snapshot)
        || madeFrom(volume.id(), snapshot).anyMatch(VolumeRecord::needsSource);
  }

  /** Whether a new clone's source snapshot is being kept. Call after storing the clone's record. */
  public boolean hasSource(VolumeRecord made) {
    return made.source().isEmpty()
        || Cluster.read(volumes, made.source().get().volume())
            .map(Versioned::value)
            .flatMap(volume ->
                SnapshotChanges.staying(volume, made.source().get().forCopies().snapshot()))
            .isPresent();
  }

  /** The clones of a snapshot. */
  public Stream<VolumeRecord> madeFrom(VolumeId volume, int snapshot) {
    return listing.orElseGet(() -> volumes.listFor("source", volume.value())).stream()
        .map(Versioned::value)
        .filter(record -> record.source().filter(it -> it.is(volume, snapshot)).isPresent());
  }

  /** The volume's linked clones, from the cache. */
  public Stream<VolumeRecord> linkedTo(VolumeId volume) {
    return volumes.cached().where(LINKED).stream()
        .map(Versioned::value)
        .filter(it -> it.source().orElseThrow().volume().equals(volume));
  }

  /** Whether a clone on this node still reads the volume's replica there. */
  public boolean isSource(VolumeId volume, NodeId node) {
    return volumes.listFor("source", volume.value()).stream()
        .map(Versioned::value)
        .filter(VolumeRecord::needsSource)
        .filter(made -> made.source().orElseThrow().volume().equals(volume))
        .anyMatch(made ->
            made.replicas().stream()
                .anyMatch(copy -> copy.node().equals(node) && SourceLink.readsSource(made, copy)));
  }

  /**
   * {@link #isSource} for many replicas, from one read of the store. A replica that an unreadable
   * record may need counts as a source.
   */
  public BiPredicate<VolumeId, NodeId> possibleSources() {
    List<UnreadableRecord> unreadable = new ArrayList<>();
    SetMultimap<VolumeId, NodeId> sources = HashMultimap.create();
    Map<VolumeId, VolumeRecord> clones = new HashMap<>();
    volumes.list(unreadable::add).stream()
        .map(Versioned::value)
        .filter(VolumeRecord::needsSource)
        .forEach(it -> clones.put(it.id(), it));
    for (VolumeRecord clone : clones.values()) {
      List<NodeId> readers =
          clone.replicas().stream()
              .filter(it -> SourceLink.readsSource(clone, it))
              .map(Member::node)
              .toList();
      Stream.concat(
              Stream.of(clone),
              SourceLink.sources(clone, id -> Optional.ofNullable(clones.get(id))).stream())
          .forEach(it -> sources.putAll(it.source().orElseThrow().volume(), readers));
    }
    return (volume, node) ->
        sources.containsEntry(volume, node)
            || unreadable.stream().anyMatch(it -> it.mayMention("source", volume.value()));
  }
}
