package io.ashlar.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.SimController;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.status.Finding;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A volume with three replicas and a pod, beside one bad node or link. */
final class LinkFaultsTest {
  private final World world = new World(1, 2);
  private final Timeline timeline = new Timeline(world, () -> {});
  private final ModelClaim claim = new ModelClaim(world, "db", 1L << 30, 2, "soft");

  @BeforeEach
  void start() {
    IntStream.range(0, 3).forEach(_ -> addNode());
    timeline.run(Duration.ofMinutes(1));
    pass(30);
    claim.wantsPod = true;
    world.claims.add(claim);
    pass(30);
  }

  private ModelNode addNode() {
    return world.addNode("zone", 100L << 30);
  }

  private void pass(int seconds) {
    IntStream.range(0, seconds / 3).forEach(_ -> timeline.run(Duration.ofSeconds(3)));
  }

  private List<ModelNode> peers() {
    return world.nodes.values().stream().filter(it -> it != claim.podNode).toList();
  }

  private VolumeRecord record() {
    return world.record(claim.name).orElseThrow();
  }

  private List<NodeId> inSync() {
    return record().membership().members().stream()
        .filter(Member::inSync)
        .map(Member::node)
        .toList();
  }

  private void assertWrites() {
    long before = claim.volume.writes;
    pass(3);
    assertThat(claim.volume.writes).isGreaterThan(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aVolumeStaysWhileOnlyNewConnectionsFail(boolean atItsNode) {
    ModelNode attached = claim.podNode;
    (atItsNode ? attached : peers().getFirst()).link.refusesNewConnections = true;
    pass(120);
    assertThat(claim.podNode).isSameAs(attached);
    assertThat(inSync()).hasSize(3);
    assertWrites();
    assertThat(world.controllers.any().client().findings())
        .noneMatch(it -> it.severity() == Finding.Severity.CRITICAL)
        .anyMatch(it -> it.remedy().contains("Established connections work"));
  }

  @ParameterizedTest
  @EnumSource(names = {"OUTGOING", "FLAPPING", "MTU"})
  void thePodLeavesANodeWhoseLinkBlocksItsVolume(ModelLink.Fault fault) {
    ModelNode bad = claim.podNode;
    bad.link.fault = fault;
    pass(9);
    assertThat(world.controllers.any().client().findingCodes()).contains("VolumeBlocked");
    pass(90);
    assertThat(claim.podNode).isNotSameAs(bad);
    assertThat(world.kubernetes.quarantined).containsExactly(bad.id);
    assertWrites();

    bad.link.fault = ModelLink.Fault.NONE;
    pass(30);
    assertThat(world.kubernetes.quarantined).isEmpty();
    assertThat(inSync()).hasSize(3);
  }

  @Test
  void aFailedLinkBetweenTheLastTwoReplicasMovesThePodToTheThirdNode() {
    ModelNode bad = claim.podNode;
    List<ModelNode> peers = peers();
    bad.link.fault = ModelLink.Fault.ONE_PEER;
    for (ModelNode peer : peers) {
      assertThat(claim.podNode).isSameAs(bad);
      bad.link.peer = peer.link;
      pass(45);
    }
    assertThat(claim.podNode).isSameAs(peers.getFirst());
    assertThat(inSync()).hasSize(3);
    assertWrites();
  }

  @ParameterizedTest
  @EnumSource(names = {"OUTGOING", "FLAPPING", "LOSS"})
  void aFaultOfTheWholeNetworkMovesNothing(ModelLink.Fault fault) {
    world.nodes.values().forEach(node -> node.link.fault = fault);
    pass(60);
    assertThat(world.counters).doesNotContainKey("VolumeFailedOver");
    assertThat(inSync()).hasSize(3);
  }

  @Test
  void theDeadReplicaOfAnIdleVolumeStaysInSyncUntilItIsReplaced() {
    claim.volume.content.quiet = true;
    ModelNode dead = peers().getFirst();
    dead.stop();
    ModelNode spare = addNode();
    pass(30);
    assertThat(inSync()).contains(dead.id);
    assertThat(world.controllers.any().client().findingCodes()).contains("VolumeDegraded");
    timeline.runUntilCalm();
    assertThat(inSync()).hasSize(3).contains(spare.id).doesNotContain(dead.id);
  }

  @Test
  void anIdleVolumeExpandsWithoutItsDeadReplica() {
    claim.volume.content.quiet = true;
    peers().getFirst().stop();
    pass(30);
    claim.sizeBytes *= 2;
    claim.changed();
    pass(30);
    assertThat(claim.podNode.replicas.get(claim.volume.id).sizeBytes).isEqualTo(claim.sizeBytes);
  }

  @Test
  void aNodeThatReachesOnlyKubernetesLosesItsPodAndTheLeadership() {
    ModelNode bad = claim.podNode;
    SimController local = world.controllers.leader().orElseThrow();
    bad.link.fault = ModelLink.Fault.ISOLATED;
    world
        .nodes
        .values()
        .forEach(node -> node.link.reachesController = it -> (it == local) == (node == bad));
    pass(75);
    assertThat(world.controllers.leader().orElseThrow()).isNotSameAs(local);
    assertThat(claim.podNode).isNotSameAs(bad);
    assertWrites();
  }
}
