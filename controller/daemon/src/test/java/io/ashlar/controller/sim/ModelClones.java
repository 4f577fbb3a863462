package io.ashlar.controller.sim;

import io.ashlar.controller.directory.AgentException;
import io.ashlar.model.CloneSource;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.View;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Node agents that also model clones. An unhydrated replica reads from the source's replica on its
 * node, and is lost with that replica or its snapshot. A linked one keeps its source through a
 * resync, and waits while that is incomplete.
 */
final class ModelClones extends ModelAgents {
  static final Duration DEFERRAL = Duration.ofHours(1);

  /** Hydration writes this share of its pool in a round. */
  private static final double HYDRATION_SHARE = 0.02;

  private final World world;
  private final Map<ModelReplica, Hydration> unhydrated = new LinkedHashMap<>();

  private static final class Hydration {
    final ModelReplica base;
    final CloneSource source;
    final String bootId;
    final long createdNanos;
    long bytesLeft;
    boolean started;

    Hydration(ModelReplica base, CloneSource source, long createdNanos) {
      this.base = base;
      this.source = source;
      this.bootId = base.node.bootId;
      this.createdNanos = createdNanos;
      this.bytesLeft = base.storedBytes;
    }
  }

  ModelClones(World world) {
    super(world);
    this.world = world;
  }

  @Override
  public void createReplica(
      Member member, VolumeId volume, long sizeBytes, View view, Optional<CloneSource> source)
      throws AgentException {
    ModelNode node = world.nodes.get(member.node());
    if (source.isEmpty() || node == null || !node.up || node.replicas.containsKey(volume)) {
      super.createReplica(member, volume, sizeBytes, view, source);
      return;
    }
    ModelReplica base = node.replicas.get(source.get().volume());
    if (base == null
        || (source.get().isShared() && !base.isWhole())
        || !base.snapshots.containsKey(source.get().snapshot())) {
      throw new AgentException(
          AgentException.Kind.REFUSED, node.id, "the call", "the source is not here", null);
    }
    super.createReplica(member, volume, sizeBytes, view, source);
    ModelReplica replica = node.replicas.get(volume);
    replica.needsSource = true;
    replica.base = Optional.of(base);
    replica.shares = source.get().isShared();
    boolean founding = view.inSync().contains(member.replica());
    if (founding) {
      replica.volume.writes = 1; // unlike an empty volume, it can be lost
      replica.writes = 1;
    }
    if (founding && replica.volume.replicas.size() == 1) {
      replica.volume.content.bytes = base.volume.content.bytes;
      replica.volume.content.write(base.volume.content.tokenOf(source.get().snapshot().number()));
    }
    unhydrated.put(replica, new Hydration(base, source.get(), world.loop.now()));
  }

  @Override
  public boolean hydrate(NodeId id, VolumeId volume, boolean start) throws AgentException {
    var _ = super.listReplicas(id); // fails if the node is down
    Hydration hydration = unhydrated.get(world.nodes.get(id).replicas.get(volume));
    if (hydration != null && start && !hydration.started) {
      hydration.started = true;
      world.nodes.get(id).replicas.get(volume).shares = false;
      world.count("hydrations_requested");
    }
    return hydration != null && !hydration.started;
  }

  /** Those on running nodes that have not begun to copy their source. */
  List<ModelReplica> deferring() {
    return unhydrated.keySet().stream()
        .filter(it -> it.node.up && !unhydrated.get(it).started)
        .toList();
  }

  boolean allHydrated() {
    return unhydrated.isEmpty();
  }

  void step() {
    for (ModelReplica replica : List.copyOf(unhydrated.keySet())) {
      if (hasEnded(replica, unhydrated.get(replica))) {
        unhydrated.remove(replica);
        replica.needsSource = false;
        replica.shares = false;
        replica.awaitsSource = false;
        if (replica.node.all().contains(replica)) {
          replica.node.changed(replica);
        }
      }
    }
  }

  private boolean hasEnded(ModelReplica replica, Hydration hydration) {
    ModelNode node = replica.node;
    // A resync replaces the whole content.
    if (node.replicas.get(replica.volume.id) != replica
        || (!replica.shares && (replica.resyncing || replica.shardMissing))) {
      return true;
    }
    ModelReplica base = hydration.base;
    boolean awaits = replica.shares && node.replicas.get(base.volume.id) == base && !base.isWhole();
    if (awaits != replica.awaitsSource) {
      replica.awaitsSource = awaits;
      node.changed(replica);
      world.activity++;
    }
    if (awaits) {
      return false;
    }
    if (node.replicas.get(base.volume.id) != base
        || base.shardMissing
        || (!base.resyncing && !base.snapshots.containsKey(hydration.source.snapshot()))) {
      replica.shardMissing = true;
      replica.writes = -1;
      node.changed(replica);
      world.count("clones_lost_source");
      if (world.records().stream()
          .noneMatch(it ->
              it.id().equals(replica.volume.id)
                  && !it.membership().inSync().contains(replica.replica))) {
        world.count("in_sync_clones_lost_source");
      }
      return true;
    }
    if (!node.up || replica.shares) {
      return false;
    }
    hydration.started |=
        !base.isWhole()
            || !node.bootId.equals(hydration.bootId)
            || world.loop.since(hydration.createdNanos).compareTo(DEFERRAL) >= 0;
    if (hydration.started && base.isWhole() && !world.slow.contains(World.Work.JOBS)) {
      long bytes = Math.min(hydration.bytesLeft, (long) (HYDRATION_SHARE * node.capacityBytes));
      hydration.bytesLeft -= bytes;
      replica.storedBytes = Math.min(replica.sizeBytes, replica.storedBytes + bytes);
      node.changed(replica);
      world.activity++;
      return hydration.bytesLeft == 0;
    }
    return false;
  }
}
