package io.ashlar.controller.sim;

import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.placement.PlacementRequest;
import io.ashlar.controller.platform.orchestrator.PoolClaims;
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
  /** Kubernetes collects the deleted Node's pods, and then waits six minutes. */
  private static final Duration FORCED_DETACH = Duration.ofMinutes(7);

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

    /** Its Node no longer lists it in volumesInUse. */
    boolean released;

    /** Until then, only a Node with the name of the last one can attach it. */
    long forcedDetachAtNanos;

    NodeId lastNode;

    /** Its unwritten blocks are random, so its node formats it only if told that it is new. */
    boolean encrypted;

    /** After each attach, its label reads as random bytes for this long. */
    Duration unreadable = Duration.ZERO;

    /** A node that sees the device, and has found no label on it. */
    ModelNode offeredTo;

    long offeredAtNanos;

    CloudDisk(String name) {
      this.name = name;
    }
  }

  final List<CloudDisk> disks = new ArrayList<>();
  final Map<NodeId, String> labels = new TreeMap<>();
  final Set<NodeId> tainted = new HashSet<>();
  final Set<NodeId> computeOnly = new HashSet<>();

  /** Machines of a type that the cloud refuses to attach the disks to. */
  final Set<NodeId> unattachable = new HashSet<>();

  /** The claims that have a placeholder pod. */
  Set<String> placeholders = Set.of();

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
      kept.lastNode = node.id;
      kept.forcedDetachAtNanos = kept.released ? 0 : world.loop.now() + FORCED_DETACH.toNanos();
      world.count(kept.released ? "prompt_detaches" : "forced_detaches");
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
    for (CloudDisk disk : disks) {
      // A live kubelet restores the entry.
      disk.released &= disk.attachedTo != null && !disk.attachedTo.up;
      for (NodeId id : labels.keySet()) {
        if (disk.name.equals(labels.get(id)) && canAttach(disk, id)) {
          offer(disk, world.nodes.get(id));
        }
      }
    }
  }

  private boolean canAttach(CloudDisk disk, NodeId node) {
    return disk.attachedTo == null
        && !unattachable.contains(node)
        && world.loop.now() >= disk.attachableAtNanos
        && (world.loop.now() >= disk.forcedDetachAtNanos || node.equals(disk.lastNode));
  }

  private void offer(CloudDisk disk, ModelNode node) {
    Violation.require(
        disk.zone.isEmpty() || disk.zone.equals(node.zone), "%s leaves its zone", disk.name);
    disk.zone = node.zone;
    if (disk.offeredTo != node) {
      world.activity++;
      disk.offeredTo = node;
      disk.offeredAtNanos = world.loop.now();
      node.adoption.claim(disk.name, 0);
    }
    boolean isNew = node.adoption.newClaim.equals(disk.name);
    Violation.require(disk.disk == null || !isNew, "%s is erased, though it has data", disk.name);
    boolean usable =
        disk.disk == null
            ? isNew || !disk.encrypted
            : world.loop.since(disk.offeredAtNanos).compareTo(disk.unreadable) >= 0;
    if (usable) {
      disk.offeredTo = null;
      attach(disk, node);
    }
  }

  private void attach(CloudDisk disk, ModelNode node) {
    Violation.require(node.adoption.own.isEmpty(), "%s gets a second pool disk", node);
    world.activity++;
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
        .map(it ->
            new Claim(
                "ashlar",
                it.name,
                it.zone.isEmpty() ? "" : "pv-" + it.name,
                it.deleting,
                it.portable && !it.zone.isEmpty(),
                !it.zone.isEmpty(),
                (_, has) -> it.zone.isEmpty() || it.zone.equals(has.get(PlacementRequest.ZONE))))
        .toList();
  }

  @Override
  public Map<NodeId, String> assignments() {
    return new TreeMap<>(labels);
  }

  @Override
  public void assign(NodeId node, Optional<String> expected, Optional<String> claim) {
    request();
    if (world.nodes.containsKey(node) && expected.equals(Optional.ofNullable(labels.get(node)))) {
      Violation.require(
          on(world.nodes.get(node)).isEmpty(), "the disk of %s is taken from under it", node);
      world.activity++;
      labels.compute(node, (_, _) -> claim.orElse(null));
    }
  }

  private void request() {
    if (world.store.down) {
      throw new ClusterStore.StoreException("the API server does not respond", null);
    }
  }

  @Override
  public boolean isReserved(NodeId node) {
    return tainted.contains(node);
  }

  @Override
  public void release(NodeId id, Claim claim) {
    request();
    ModelNode node = world.nodes.get(id);
    Violation.require(
        !node.up || world.kubernetes.cordoned.contains(id),
        "the disk of the healthy node %s is released",
        id);
    on(node).ifPresent(it -> it.released = true);
  }

  @Override
  public void requestNodes(Set<String> claims) {
    if (!claims.equals(placeholders)) {
      request();
      placeholders = claims;
    }
  }
}
