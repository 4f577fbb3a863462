package io.ashlar.controller.sim;

import io.ashlar.control.v1.CompareAndSetReply;
import io.ashlar.control.v1.CompareAndSetRequest;
import io.ashlar.control.v1.GetVolumeRequest;
import io.ashlar.control.v1.VolumeView;
import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.metadata.ClusterStore.Collection;
import io.ashlar.controller.state.RecordCodec;
import io.ashlar.controller.state.RecordValidation;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.FeatureLevel;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Everything around the controllers, advanced in rounds. */
final class World {
  /** A resync writes this share of its pool in a round, far more than a real one in a second. */
  private static final double RESYNC_SHARE = 0.03;

  private static final RecordCodec<VolumeRecord> CODEC = new RecordCodec<>(VolumeRecord.class);

  enum Work {
    JOBS,
    RESYNCS,
    SNAPSHOTS
  }

  final Random random;
  final EventLoop loop;
  final SimStore store;
  final ModelKubernetes kubernetes = new ModelKubernetes(this);
  final ModelControllers controllers;

  /** Those that Kubernetes has. */
  final SortedMap<NodeId, ModelNode> nodes = new TreeMap<>();

  final Set<NodeId> deletedNodes = new TreeSet<>();
  final List<ModelClaim> claims = new ArrayList<>();
  final TrashChecks trash = new TrashChecks(this);
  final Map<String, Long> counters = new TreeMap<>();
  final Set<Long> replicaIds = new HashSet<>();

  /** Rises while data is written or copied. */
  long activity;

  /** How often, in percent, coordinators run in the middle of a controller's step. */
  int interleaving;

  /** What makes no progress for now, though nothing has failed. */
  final Set<Work> slow = EnumSet.noneOf(Work.class);

  /** Off while a test plants a record that an earlier release has left. */
  boolean validatesRecords = true;

  /** What the daemons that start from now on support. */
  int featureLevel = FeatureLevel.SUPPORTED;

  /** Gives each new node its other disk classes. */
  Consumer<ModelNode> equip = _ -> {};

  private final Map<VolumeId, Truth> volumes = new HashMap<>();
  private final Map<String, Decoded> decoded = new HashMap<>();
  private final Map<String, ClusterStore.Entry> validated = new HashMap<>();
  private boolean inModel;
  private int nodeCount;

  /** The polls that a comparison of replicas takes. */
  int comparisonSteps = 1;

  World(long seed, int controllerCount) {
    random = new Random(seed * 0x9e3779b97f4a7c15L);
    loop = new EventLoop(random);
    store = new SimStore(random);
    store.beforeWrite = this::mayInterleave;
    store.afterWrite = this::validateRecords;
    controllers = new ModelControllers(this, controllerCount);
  }

  ModelNode addNode(String zone, long capacityBytes) {
    ModelNode node = new ModelNode(this, new NodeId("node" + ++nodeCount), zone, capacityBytes);
    equip.accept(node);
    nodes.put(node.id, node);
    node.start();
    return node;
  }

  void deleteNode(ModelNode node) {
    node.stop();
    node.wipe();
    removeNode(node);
  }

  /** A new machine under a deleted node's name. Its daemon has not started. */
  ModelNode addNamesake(ModelNode deleted) {
    ModelNode node = new ModelNode(this, deleted.id, deleted.zone, deleted.capacityBytes);
    nodes.put(node.id, node);
    deletedNodes.remove(node.id);
    return node;
  }

  /** From Kubernetes; its disks keep their data. */
  void removeNode(ModelNode node) {
    nodes.remove(node.id);
    deletedNodes.add(node.id);
    kubernetes.cordoned.remove(node.id);
    kubernetes.evicting.remove(node.id);
    kubernetes.quarantined.remove(node.id);
    claims.stream().filter(claim -> claim.podNode == node).forEach(claim -> claim.podNode = null);
  }

  Optional<ModelClaim> claimOf(VolumeId volume) {
    return claims.stream()
        .filter(it -> it.volume != null && it.volume.id.equals(volume))
        .findFirst();
  }

  Truth truth(VolumeId volume) {
    return volumes.computeIfAbsent(volume, Truth::new);
  }

  /** As the store has it, whether or not it responds. */
  Optional<VolumeRecord> record(String name) {
    return Optional.ofNullable(store.entries(Collection.VOLUMES).get(VolumeKeys.ofName(name)))
        .map(this::decode);
  }

  List<VolumeRecord> records() {
    return store.entries(Collection.VOLUMES).values().stream().map(this::decode).toList();
  }

  /**
   * @param rewrites how often it was found rewritten with the same text
   */
  private record Decoded(ClusterStore.Entry entry, VolumeRecord record, int rewrites) {}

  private VolumeRecord decode(ClusterStore.Entry entry) {
    Decoded old = decoded.get(entry.key());
    Decoded now =
        old != null && old.entry.value().equals(entry.value())
            ? new Decoded(
                entry,
                old.record,
                old.rewrites + (old.entry.revision() == entry.revision() ? 0 : 1))
            : new Decoded(entry, CODEC.read(entry.value()), 0);
    Violation.require(
        now.rewrites < 10, "a record is rewritten unchanged, again and again: %s", now.record);
    decoded.put(entry.key(), now);
    return now.record;
  }

  /** No transition may make a record that is then quarantined. */
  private void validateRecords() {
    for (ClusterStore.Entry entry : store.entries(Collection.VOLUMES).values()) {
      if (validatesRecords && !entry.equals(validated.put(entry.key(), entry))) {
        VolumeRecord record = decode(entry);
        Optional<String> invalid = RecordValidation.violation(record);
        Violation.require(invalid.isEmpty(), "a record %s: %s", invalid, record);
      }
    }
  }

  void count(String what) {
    counters.merge(what, 1L, Long::sum);
  }

  <T> T pick(java.util.Collection<T> among) {
    return List.copyOf(among).get(random.nextInt(among.size()));
  }

  void round(Duration stride) {
    loop.advance(stride);
    controllers.elect();
    for (ModelNode node : nodes.values()) {
      node.resyncBudgetBytes = (long) (RESYNC_SHARE * node.capacityBytes);
      if (node.up) {
        exclusively(() ->
            controllers
                .running()
                .forEach(controller ->
                    loop.runner.accept("heartbeat", () -> node.heartbeat(controller))));
      }
    }
    if (stride.toSeconds() > 10) {
      loop.runFirst("replica-survey"); // or every report would look expired
    }
    loop.runDue();
    nodes.values().forEach(this::stepCoordinators);
    List.copyOf(claims).forEach(ModelClaim::step);
    loop.runDue();
  }

  private void stepCoordinators(ModelNode node) {
    exclusively(() -> List.copyOf(node.coordinators.values()).forEach(ModelCoordinator::step));
  }

  void mayInterleave() {
    if (!inModel && interleaving > 0 && random.nextInt(100) < interleaving && !nodes.isEmpty()) {
      stepCoordinators(pick(nodes.values()));
    }
  }

  /** Runs model code, which is not interleaved with other model code. */
  void exclusively(Runnable work) {
    boolean outer = inModel;
    inModel = true;
    try {
      work.run();
    } finally {
      inModel = outer;
    }
  }

  VolumeView getVolume(ModelNode caller, VolumeId volume) {
    GetVolumeRequest request =
        GetVolumeRequest.newBuilder()
            .setVolumeId(volume.value())
            .setStoreAge(caller.storeAge())
            .build();
    return call(reply ->
        loop.runner.accept("get-record", () -> controllers.any().volumes().get(request, reply)));
  }

  CompareAndSetReply compareAndSet(CompareAndSetRequest request) {
    return call(reply ->
        loop.runner.accept(
            "change-record", () -> controllers.any().volumes().compareAndSet(request, reply)));
  }

  /** Calls a gRPC service directly. */
  static <R> R call(Consumer<StreamObserver<R>> method) {
    List<R> replies = new ArrayList<>(1);
    method.accept(
        new StreamObserver<>() {
          @Override
          public void onNext(R reply) {
            replies.add(reply);
          }

          @Override
          public void onError(Throwable failure) {
            throw new Violation("unexpected gRPC error: %s", failure);
          }

          @Override
          public void onCompleted() {}
        });
    return replies.getFirst();
  }
}
