package io.ashlar.controller.reconcile;

import io.ashlar.controller.nodes.NodeAgents;
import io.ashlar.controller.nodes.NodeDirectory;
import io.ashlar.controller.nodes.VolumeHealthView;
import io.ashlar.controller.placement.Candidates;
import io.ashlar.controller.placement.Placement;
import io.ashlar.controller.placement.PlacementRequest;
import io.ashlar.controller.state.Grave;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.controller.store.StoreClock;
import io.ashlar.env.Rng;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What reconcilers and CSI handlers work on. Immutable; its parts are safe to use from any thread.
 */
public record Cluster(
    Records<VolumeRecord> volumes,
    Records<Grave> graves,
    StoreClock clock,
    NodeDirectory nodes,
    NodeAgents agents,
    Placement placement,
    Rng rng) {

  /**
   * Whether its record can be relied on: the store was not restored since it was checked, as far as
   * the nodes know.
   */
  public boolean isSure(VolumeRecord record) {
    return nodes.haveSpoken() && isOfThisEra(record);
  }

  boolean isOfThisEra(VolumeRecord record) {
    return record.era() >= clock.age().era();
  }

  /**
   * Whether this volume or another one has yet to take over something of a snapshot. One that its
   * user has deleted does not go back any more: that is done when it is attached.
   */
  public boolean isNeeded(VolumeRecord volume, int snapshot) {
    return (volume.visible() && volume.membership().rollback() == snapshot)
        || madeFrom(volume.id(), snapshot).anyMatch(VolumeRecord::needsSource);
  }

  /**
   * Whether the snapshot that a new volume begins with stays for it. To be asked after the volume
   * was written.
   */
  boolean hasSource(VolumeRecord made) {
    return made.source().isEmpty()
        || volume(made.source().get().volume())
            .map(Versioned::value)
            .flatMap(
                volume ->
                    SnapshotChanges.staying(volume, made.source().get().forCopies().snapshot()))
            .isPresent();
  }

  /** Volumes that began with this snapshot. */
  public Stream<VolumeRecord> madeFrom(VolumeId volume, int snapshot) {
    return volumes.listFor("source", volume.value()).stream()
        .map(Versioned::value)
        .filter(record -> record.source().filter(it -> it.is(volume, snapshot)).isPresent());
  }

  /** Whether a copy of a volume on this node has yet to take over something of this one there. */
  boolean isSource(VolumeId volume, NodeId node) {
    return volumes.listFor("source", volume.value()).stream()
        .map(Versioned::value)
        .filter(VolumeRecord::needsSource)
        .filter(made -> made.source().orElseThrow().volume().equals(volume))
        .anyMatch(made -> made.replicas().stream().anyMatch(copy -> copy.node().equals(node)));
  }

  public VolumeHealthView health() {
    return new VolumeHealthView(nodes);
  }

  /** A consistent read by id. */
  public Optional<Versioned<VolumeRecord>> volume(VolumeId id) {
    return VolumeKeys.ofId(id.value())
        .flatMap(volumes::get)
        .filter(found -> found.value().id().equals(id));
  }

  /** The volumes with a replica or their attachment on a node, from the cache. */
  public List<Versioned<VolumeRecord>> volumesOn(NodeId node) {
    return volumes.cached().withTerm(node.value());
  }

  /** Where copies would go, given everything that is placed already. */
  public Placement.Plan plan(PlacementRequest request) {
    nodes.readScheduling();
    return placement.plan(request, Candidates.of(nodes.all(), volumes.cached().values()));
  }

  /** A replica with a new identity, not made yet. */
  public Member newMember(Placement.Chosen chosen) {
    return new Member(nonZero(), chosen.node(), chosen.pool(), nonZero(), ReplicaState.EMPTY, 0, 0);
  }

  private long nonZero() {
    long value = rng.nextLong();
    return value == 0 ? nonZero() : value;
  }

  /** Notes, durably, that a replica has to go; nothing happens if that is noted already. */
  public void bury(VolumeId volume, Member member) {
    Grave grave = new Grave(volume, member.replica(), member.incarnation(), member.node());
    graves.create(grave.key(), grave);
  }
}
