package io.ashlar.controller.sim;

import io.ashlar.controller.SimController;
import io.ashlar.controller.state.DataLoss;
import io.ashlar.controller.state.HealthReport;
import io.ashlar.controller.state.VolumeFault;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Compares what every controller says of each volume with the truth, after every round. */
final class HealthChecks {
  private static final Duration DETECTION_TIME = Duration.ofSeconds(60);

  /** A long stride must not count as time in which the controllers could have looked. */
  private static final int DETECTION_ROUNDS = 8;

  private record Subject(SimController controller, VolumeId volume, String lie) {}

  private record Since(long nanos, int rounds) {}

  private final World world;
  private Map<Subject, Since> wrong = new HashMap<>();

  /** Volumes whose loss of all replicas was reported for the whole detection time. */
  private final Map<VolumeId, Since> reportedLost = new HashMap<>();

  HealthChecks(World world) {
    this.world = world;
  }

  /** A restored store has forgotten what was recorded. */
  void forgetLosses() {
    reportedLost.clear();
  }

  void check() {
    Map<Subject, Since> next = new HashMap<>();
    for (VolumeRecord record : world.records()) {
      Truth truth = world.truth(record.id());
      if (truth.wanted && record.visible()) {
        for (SimController controller : world.controllers.running()) {
          lie(controller, record, truth)
              .ifPresent(lie -> count(new Subject(controller, truth.id, lie), record, next));
        }
        noteReportedLoss(record, truth);
      }
    }
    wrong = next;
  }

  private void count(Subject subject, VolumeRecord record, Map<Subject, Since> next) {
    Since since = wrong.getOrDefault(subject, new Since(world.loop.now(), 0));
    Violation.require(
        !isLong(since), "%s: %s; %s", subject.lie, world.truth(record.id()), record.membership());
    // Without the store a node cannot register, and a controller's records do not change.
    boolean blind = world.store.down || world.store.failureRate > 0;
    next.put(
        subject, blind ? new Since(world.loop.now(), 0) : new Since(since.nanos, since.rounds + 1));
  }

  private boolean isLong(Since since) {
    return since != null
        && since.rounds >= DETECTION_ROUNDS
        && world.loop.since(since.nanos).compareTo(DETECTION_TIME) > 0;
  }

  private void noteReportedLoss(VolumeRecord record, Truth truth) {
    boolean reported =
        !world.store.down
            && world.store.failureRate == 0
            && world
                .controllers
                .leader()
                .filter(it ->
                    it.cluster().isVerified(record)
                        && it.cluster().health().of(record).has(VolumeFault.Kind.DATA_LOST))
                .isPresent();
    Since since = reportedLost.get(truth.id);
    if (truth.good().findAny().isPresent() || (!reported && !isLong(since))) {
      reportedLost.remove(truth.id);
    } else {
      reportedLost.put(
          truth.id,
          since == null
              ? new Since(world.loop.now(), 0)
              : new Since(since.nanos, since.rounds + 1));
    }
  }

  private Optional<String> lie(SimController controller, VolumeRecord record, Truth truth) {
    if (!controller.cluster().isVerified(record)) {
      return Optional.empty(); // a critical finding says so
    }
    HealthReport health = controller.cluster().health().of(record);
    List<Member> inSync = record.membership().members().stream().filter(Member::inSync).toList();
    List<ModelReplica> available =
        inSync.stream()
            .flatMap(it -> replica(truth, it).stream())
            .filter(it -> it.node.up && truth.isGood(it))
            .toList();
    boolean lost = health.has(VolumeFault.Kind.DATA_LOST);
    boolean observable = inSync.stream().map(Member::node).allMatch(this::isObservable);
    boolean blocksLost =
        available.size() == inSync.size()
            && available.getFirst().corrupt.stream()
                .anyMatch(block -> available.stream().allMatch(it -> it.corrupt.contains(block)));
    if (health.available() > available.stream().map(it -> it.node).distinct().count()) {
      return Optional.of("health counts a replica that is not there");
    }
    if (!lost
        && ((available.isEmpty() && observable)
            || (blocksLost && !DataLoss.of(record).acknowledged()))) {
      return Optional.of("a loss is not reported");
    }
    if (!lost && isLong(reportedLost.get(truth.id)) && truth.good().findAny().isEmpty()) {
      return Optional.of("a known loss is no longer reported");
    }
    if (health.stateText().equals("Healthy")
        && !blocksLost
        && available.stream().anyMatch(it -> !it.corrupt.isEmpty())) {
      return Optional.of("corruption is not reported");
    }
    boolean intact =
        available.size() == inSync.size()
            && available.stream().allMatch(it -> it.corrupt.isEmpty());
    return lost && intact && world.controllers.leader().isPresent()
        ? Optional.of("an intact volume is reported as lost")
        : Optional.empty();
  }

  /** The controllers can tell what is left of the node's replicas. */
  private boolean isObservable(NodeId id) {
    ModelNode node = world.nodes.get(id);
    return node == null
        // Without any Node, they cannot tell a deletion from a Kubernetes that only stores
        // metadata.
        ? !world.nodes.isEmpty()
            && world.kubernetes.poolClaims.filter(it -> it.keepsDiskOf(id)).isEmpty()
        : node.up && !node.disks.hasLost();
  }

  private Optional<ModelReplica> replica(Truth truth, Member member) {
    return Optional.ofNullable(world.nodes.get(member.node()))
        .flatMap(node -> node.find(truth.id, member));
  }
}
