package io.ashlar.controller.sim;

import io.ashlar.controller.SimController;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One node's link has a gray failure that lasts. Users expect a finding that blames no other node,
 * and that every volume with three replicas is writable meanwhile, without an operator.
 */
final class GrayLinkEpisode {
  private static final Duration RECOVERY_TIME = Duration.ofSeconds(60);

  /** A longer round looks like a heartbeat timeout. */
  private static final Duration ROUND = Duration.ofSeconds(3);

  private final World world;
  private final Timeline timeline;

  GrayLinkEpisode(World world, Timeline timeline) {
    this.world = world;
    this.timeline = timeline;
  }

  /** Needs a calm cluster of at least three nodes. */
  void run(ModelLink.Fault fault) {
    List<ModelClaim> watched = world.claims.stream().filter(this::toleratesANode).toList();
    ModelNode bad =
        !watched.isEmpty() && world.random.nextBoolean()
            ? world.pick(watched).podNode
            : world.pick(world.nodes.values());
    timeline.note("gray_links", fault + " at " + bad);
    bad.link.fault = fault;
    bad.link.peer = world.pick(world.nodes.values().stream().filter(it -> it != bad).toList()).link;
    for (long left = RECOVERY_TIME.dividedBy(ROUND); left > 0; left--) {
      timeline.run(ROUND);
    }
    requireNamed(bad);
    for (int round = 0; round < 5; round++) {
      timeline.run(ROUND);
      watched.forEach(claim -> requireAvailable(claim, bad));
    }
    timeline.note("faults_ended", "");
    bad.link.fault = ModelLink.Fault.NONE;
    timeline.runUntilCalm();
    Violation.require(world.kubernetes.quarantined.isEmpty(), "a repaired node keeps its taint");
  }

  private boolean toleratesANode(ModelClaim claim) {
    return claim.podNode != null
        && !claim.volume.content.quiet
        && world
            .record(claim.name)
            .filter(it ->
                it.membership().inSyncNodes() > Math.max(2, it.spec().copiesToWrite())
                    && it.spec().copiesToWrite() > 1)
            .isPresent();
  }

  private void requireNamed(ModelNode bad) {
    ModelLink.Fault fault = bad.link.fault;
    SimController controller = world.controllers.any();
    Set<NodeId> blamed = controller.cluster().nodes().connectivity().links().culprits();
    Violation.require(
        blamed.equals(fault == ModelLink.Fault.ONE_PEER ? Set.of() : Set.of(bad.id)),
        "%s at %s is blamed on %s",
        fault,
        bad,
        blamed);
    String code =
        fault == ModelLink.Fault.LOSS || fault == ModelLink.Fault.FLAPPING
            ? "LinkUnreliable"
            : "StorageNetworkDown";
    Violation.require(
        controller.client().findingCodes().contains(code), "%s at %s is not reported", fault, bad);
  }

  private void requireAvailable(ModelClaim claim, ModelNode bad) {
    VolumeRecord record = world.record(claim.name).orElseThrow();
    boolean writable =
        Optional.ofNullable(claim.podNode)
                .map(node -> node.coordinators.get(claim.volume.id))
                .filter(ModelCoordinator::isServing)
                .isPresent()
            && record.membership().inSyncNodes() >= record.spec().copiesToWrite();
    Violation.require(
        writable,
        "%s is not writable under %s at %s: %s",
        claim.name,
        bad.link.fault,
        bad,
        record.membership());
    boolean slowed =
        bad.link.fault == ModelLink.Fault.LOSS
            && claim.podNode != bad
            && record.membership().memberOn(bad.id).filter(Member::inSync).isPresent();
    Violation.require(!slowed, "%s still waits for the lossy link of %s", claim.name, bad);
    world.count("availability_checked");
  }
}
