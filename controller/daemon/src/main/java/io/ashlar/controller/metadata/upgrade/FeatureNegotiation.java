package io.ashlar.controller.metadata.upgrade;

import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.ControllerRecord;
import io.ashlar.controller.state.FeatureRecord;
import io.ashlar.controller.state.NodeRecord;
import io.ashlar.env.Clock;
import io.ashlar.model.FeatureLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Raises the feature level once every registered node and every controller accepts the next one,
 * and has done so for the soak time. Every controller runs it; compare-and-set orders them.
 */
public final class FeatureNegotiation {
  /** At the limit, only a restored store needs a write, so the level is read less often. */
  private static final int IDLE_STEPS = 10;

  private final FeatureGate gate;
  private final Records<NodeRecord> nodes;
  private final Records<ControllerRecord> controllers;
  private final Optional<String> self;
  private final int limit;
  private final Soak soak;
  private int stepsToSkip;
  private volatile List<String> waitingFor = List.of();

  /**
   * @param soakTime keeps a rollback possible after an upgrade
   */
  public FeatureNegotiation(
      FeatureGate gate,
      Records<NodeRecord> nodes,
      Records<ControllerRecord> controllers,
      Optional<String> self,
      int maxLevel,
      Duration soakTime,
      Clock clock) {
    this.soak = new Soak(soakTime, clock);
    this.gate = gate;
    this.nodes = nodes;
    this.controllers = controllers;
    this.self = self;
    this.limit = Math.min(maxLevel, FeatureLevel.SUPPORTED);
  }

  /** Why the level is below what this release supports. */
  public List<String> waitingFor() {
    return waitingFor;
  }

  /** Called periodically, by one thread. */
  public void step() {
    if (stepsToSkip > 0) {
      stepsToSkip--;
      return;
    }
    Versioned<FeatureRecord> current = gate.read();
    int next = current.value().level() + 1;
    if (next > limit) {
      stepsToSkip = IDLE_STEPS;
      waitingFor =
          next > FeatureLevel.SUPPORTED
              ? List.of()
              : List.of("the level is held by --max-feature-level=" + limit);
      return;
    }
    List<Versioned<ControllerRecord>> present = controllers.list();
    FeatureRecord voted = withOwnVote(current.value(), present);
    List<String> obstacles = new ArrayList<>(nodeObstacles(nodes.cached().all(), next));
    present.stream()
        .filter(controller -> voted.acceptedBy(controller.key(), controller.revision()) < next)
        .forEach(controller ->
            obstacles.add(
                "controller " + controller.key() + " runs an older release or holds the level"));
    lowestNodeLevel().ifPresent(soak::nodesSupport);
    if (obstacles.isEmpty()) {
      soak.startIfStopped();
    }
    soak.obstacle().ifPresent(obstacles::addFirst);
    if (obstacles.isEmpty()) {
      obstacles.addAll(nodeObstacles(nodes.list(), next)); // the step cannot be undone
    }
    Stream.concat(nodes.unreadable().stream(), controllers.unreadable().stream())
        .forEach(record -> obstacles.add("record " + record.name() + " is unreadable"));
    waitingFor = List.copyOf(obstacles);
    gate.swap(current, obstacles.isEmpty() ? new FeatureRecord(next, List.of()) : voted);
  }

  private FeatureRecord withOwnVote(
      FeatureRecord record, List<Versioned<ControllerRecord>> present) {
    Set<String> names = present.stream().map(Versioned::key).collect(Collectors.toSet());
    return present.stream()
        .filter(controller -> self.equals(Optional.of(controller.key())))
        .findFirst()
        .map(own -> record.with(new FeatureRecord.Vote(own.key(), own.revision(), limit), names))
        .orElse(record);
  }

  /** Empty while a node has not reported, so that a mere restart does not repeat the soak. */
  private Optional<Integer> lowestNodeLevel() {
    return nodes.cached().all().stream()
        .map(node -> gate.supportedBy(node.value().id(), node.value().instance()).orElse(0))
        .min(Integer::compare)
        .filter(level -> level > 0);
  }

  private List<String> nodeObstacles(List<Versioned<NodeRecord>> all, int level) {
    if (all.isEmpty()) {
      return List.of("no node has registered");
    }
    List<String> obstacles = new ArrayList<>();
    for (Versioned<NodeRecord> node : all) {
      Optional<Integer> supported = gate.supportedBy(node.value().id(), node.value().instance());
      if (supported.isEmpty()) {
        obstacles.add(
            "node " + node.key() + " has not reported its release: start it, or delete it");
      } else if (supported.get() < level) {
        obstacles.add("node " + node.key() + " runs an older release");
      }
    }
    return List.copyOf(obstacles);
  }
}
