package io.ashlar.controller.sim;

import io.ashlar.control.v1.CatalogEntry;
import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.control.v1.Pool;
import io.ashlar.control.v1.RegisterReply;
import io.ashlar.control.v1.RegisterRequest;
import io.ashlar.controller.SimController;
import io.ashlar.controller.internal.health.Inventory;
import io.ashlar.controller.placement.PlacementRequest;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.store.ClusterStore;
import io.ashlar.model.FeatureLevel;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A node daemon with one pool. It speaks the production control protocol to the controllers. */
final class ModelNode {
  final NodeId id;
  final String zone;
  final long capacityBytes;
  final SortedMap<VolumeId, ModelReplica> replicas = new TreeMap<>();
  final SortedMap<VolumeId, ModelCoordinator> coordinators = new TreeMap<>();
  final Map<String, CatalogEntry> catalog = new TreeMap<>();
  boolean up;
  long stateDirId;
  String bootId = "";

  /** What resyncs may still write here in this round. */
  long resyncBudgetBytes;

  private final World world;
  private final Set<SimController> registeredWith = new HashSet<>();
  private final Map<SimController, Long> peersVersions = new HashMap<>();
  private final Map<VolumeId, Long> changedAt = new TreeMap<>();
  private long instance;
  private long version;
  private long oldestBase;
  private long usedBytes = -1;
  private io.ashlar.control.v1.StoreAge storeAge =
      io.ashlar.control.v1.StoreAge.getDefaultInstance();

  ModelNode(World world, NodeId id, String zone, long capacityBytes) {
    this.world = world;
    this.id = id;
    this.zone = zone;
    this.capacityBytes = capacityBytes;
    this.stateDirId = world.random.nextLong();
  }

  void start() {
    up = true;
    instance = world.random.nextLong();
    bootId = Long.toHexString(instance);
    version = world.random.nextLong(1, Long.MAX_VALUE / 2);
    oldestBase = version;
    changedAt.clear();
  }

  void stop() {
    up = false;
    coordinators.clear();
    registeredWith.clear();
  }

  void forget(SimController controller) {
    registeredWith.remove(controller);
    peersVersions.remove(controller);
  }

  /** Loses its disks and its state directory. */
  void wipe() {
    List.copyOf(replicas.values()).forEach(this::remove);
    stateDirId = world.random.nextLong();
    storeAge = io.ashlar.control.v1.StoreAge.getDefaultInstance();
  }

  void add(ModelReplica replica) {
    replicas.put(replica.volume.id, replica);
    replica.volume.replicas.add(replica);
    changed(replica);
  }

  void remove(ModelReplica replica) {
    replicas.remove(replica.volume.id);
    replica.volume.replicas.remove(replica);
    catalog.remove(replica.volume.id.value());
    changedAt.remove(replica.volume.id);
    oldestBase = ++version;
    usedBytes = -1;
  }

  void changed(ModelReplica replica) {
    changedAt.put(replica.volume.id, ++version);
    usedBytes = -1;
  }

  long usedBytes() {
    if (usedBytes < 0) {
      usedBytes = replicas.values().stream().mapToLong(ModelReplica::bytes).sum();
    }
    return usedBytes;
  }

  Optional<ModelReplica> find(VolumeId volume, Member member) {
    return Optional.ofNullable(replicas.get(volume))
        .filter(it -> it.incarnation == member.incarnation());
  }

  Inventory inventory(long since) {
    boolean changesOnly = since >= oldestBase && since <= version;
    Stream<ModelReplica> listed =
        changesOnly
            ? changedAt.entrySet().stream()
                .filter(it -> it.getValue() > since)
                .map(it -> replicas.get(it.getKey()))
            : replicas.values().stream();
    return new Inventory(version, changesOnly, listed.map(ModelReplica::observed).toList());
  }

  io.ashlar.control.v1.StoreAge storeAge() {
    return storeAge;
  }

  void heartbeat(SimController controller) {
    Pool pool =
        Pool.newBuilder()
            .setName("default")
            .setTotalBytes(capacityBytes)
            .setFreeBytes(capacityBytes - usedBytes())
            .build();
    try {
      if (!registeredWith.contains(controller)) {
        World.<RegisterReply>call(reply -> controller.nodes().register(registration(pool), reply));
        registeredWith.add(controller);
      }
      HeartbeatRequest request =
          HeartbeatRequest.newBuilder()
              .setNodeId(id.value())
              .setInstance(instance)
              .addPools(pool)
              .setStoreAge(storeAge)
              .setInventoryVersion(version)
              .setPeersVersion(peersVersions.getOrDefault(controller, 0L))
              .build();
      HeartbeatReply reply =
          World.call(observer -> controller.nodes().heartbeat(request, observer));
      peersVersions.put(controller, reply.getPeersVersion());
      if (reply.getRegister()) {
        registeredWith.remove(controller);
      }
      io.ashlar.control.v1.StoreAge heard = reply.getStoreAge();
      if (heard.getEra() > storeAge.getEra()
          || (heard.getEra() == storeAge.getEra() && heard.getTicks() > storeAge.getTicks())) {
        storeAge = heard;
      }
    } catch (RefusedException | ClusterStore.StoreException failed) {
      registeredWith.remove(controller);
    }
  }

  private RegisterRequest registration(Pool pool) {
    return RegisterRequest.newBuilder()
        .setNodeId(id.value())
        .setStateDirId(stateDirId)
        .setInstance(instance)
        .setBootId(bootId)
        .putTopology(PlacementRequest.NODE, id.value())
        .addPools(pool)
        .setAgentAddress(id + ":1")
        .setReplicationAddress(id + ":2")
        .setFeatureLevel(FeatureLevel.SUPPORTED)
        .build();
  }

  @Override
  public String toString() {
    return "%s(%s%s %d%%)"
        .formatted(id, zone, up ? "" : " down", 100 * usedBytes() / capacityBytes);
  }
}
