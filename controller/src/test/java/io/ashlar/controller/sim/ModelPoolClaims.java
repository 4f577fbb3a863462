package io.ashlar.controller.sim;

import io.ashlar.controller.internal.disks.PoolClaims;
import io.ashlar.controller.placement.PlacementRequest;
import io.ashlar.controller.store.ClusterStore;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** A cloud's zonal disks, which are attached to the Node that has their label. */
final class ModelPoolClaims implements PoolClaims {
  static final class CloudDisk {
    final String name;
    final Set<NodeId> formerNodes = new HashSet<>();
    String zone = "";
    boolean deleting;
    boolean portable = true;
    ModelAdoption.Disk disk;
    ModelNode attachedTo;

    /** The model keeps the disk's replicas in the node that has opened it last. */
    ModelNode opener;

    long attachableAtNanos;

    CloudDisk(String name) {
      this.name = name;
    }
  }

  final List<CloudDisk> disks = new ArrayList<>();
  final Map<NodeId, String> labels = new TreeMap<>();
  private final World world;

  ModelPoolClaims(World world) {
    this.world = world;
  }

  Optional<CloudDisk> on(ModelNode node) {
    return disks.stream().filter(it -> it.attachedTo == node).findAny();
  }

  boolean follows(ModelNode node) {
    return on(node).filter(it -> it.portable && !it.deleting).isPresent();
  }

  boolean keepsDiskOf(NodeId deleted) {
    return disks.stream().anyMatch(it -> it.formerNodes.contains(deleted));
  }

  /** The machine is off. Its disk is destroyed, unless a claim keeps it. */
  void deleteNode(ModelNode node, Duration detachTime) {
    noteOpeners();
    labels.remove(node.id);
    if (follows(node)) {
      CloudDisk kept = on(node).orElseThrow();
      kept.formerNodes.add(node.id);
      kept.attachedTo = null;
      kept.attachableAtNanos = world.loop.now() + detachTime.toNanos();
      world.removeNode(node);
    } else {
      on(node).ifPresent(disks::remove);
      world.deleteNode(node);
    }
  }

  void destroy(CloudDisk disk) {
    disks.remove(disk);
    disk.opener.wipe();
  }

  private void noteOpeners() {
    disks.stream()
        .filter(it -> it.attachedTo != null && it.attachedTo.adoption.own.contains(it.disk))
        .forEach(it -> it.opener = it.attachedTo);
  }

  void step() {
    noteOpeners();
    labels.forEach(
        (id, name) ->
            disks.stream()
                .filter(it -> it.name.equals(name) && it.attachedTo == null)
                .filter(it -> world.loop.now() >= it.attachableAtNanos)
                .forEach(it -> attach(it, world.nodes.get(id))));
  }

  private void attach(CloudDisk disk, ModelNode node) {
    Violation.require(
        disk.zone.isEmpty() || disk.zone.equals(node.zone), "%s leaves its zone", disk.name);
    Violation.require(node.adoption.own.isEmpty(), "%s gets a second pool disk", node);
    world.activity++;
    disk.zone = node.zone;
    disk.attachedTo = node;
    if (disk.disk == null) {
      node.adoption.format(1);
      disk.disk = node.adoption.own.getFirst();
    } else {
      node.adoption.attach(List.of(disk.disk));
      node.adoption.content = disk.opener.all();
      node.adoption.originals = true;
    }
    node.adoption.claim(disk.name, disk.disk.id);
  }

  @Override
  public List<Claim> all() {
    return disks.stream()
        .map(
            it ->
                new Claim(
                    "ashlar",
                    it.name,
                    it.zone.isEmpty() ? "" : "pv-" + it.name,
                    it.deleting,
                    it.portable,
                    (_, has) ->
                        it.zone.isEmpty() || it.zone.equals(has.get(PlacementRequest.ZONE))))
        .toList();
  }

  @Override
  public Map<NodeId, String> assignments() {
    return new TreeMap<>(labels);
  }

  @Override
  public void assign(NodeId node, Optional<String> expected, Optional<String> claim) {
    if (world.store.down) {
      throw new ClusterStore.StoreException("the API server does not respond", null);
    }
    if (world.nodes.containsKey(node) && expected.equals(Optional.ofNullable(labels.get(node)))) {
      Violation.require(
          on(world.nodes.get(node)).isEmpty(), "the disk of %s is taken from under it", node);
      world.activity++;
      labels.compute(node, (_, _) -> claim.orElse(null));
    }
  }
}
