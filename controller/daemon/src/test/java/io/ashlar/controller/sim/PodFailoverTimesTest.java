package io.ashlar.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.platform.orchestrator.Workload;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a pod leaves its node, in virtual time and with Kubernetes' 50 s until NotReady. */
final class PodFailoverTimesTest {
  private static final Duration LEADER_LEASE = Duration.ofSeconds(8);

  private World world;
  private Timeline timeline;
  private ModelClaim claim;

  /** Returns the pod's node, at a moment that the seed decides. */
  private ModelNode start(long seed, Workload.Fencing label) {
    world = new World(seed, 2);
    timeline = new Timeline(world, () -> {});
    world.kubernetes.notReadyAfter = Duration.ofSeconds(50);
    world.kubernetes.fencing = label;
    IntStream.range(0, 3).forEach(_ -> world.addNode("zone", 100L << 30));
    pass(90);
    claim = new ModelClaim(world, "db", 1L << 30, 1, "soft");
    claim.wantsPod = true;
    world.claims.add(claim);
    pass(20);
    timeline.run(Duration.ofMillis(world.random.nextInt(1, 5_000)));
    return claim.podNode;
  }

  private void pass(int seconds) {
    IntStream.range(0, seconds).forEach(_ -> timeline.run(Duration.ofSeconds(1)));
  }

  @ParameterizedTest
  @CsvSource({"1, DEFAULT, 18", "2, DEFAULT, 18", "3, FAST, 9", "4, FAST, 9"})
  void aPodLeavesADeadNodeThatIsStillReady(long seed, Workload.Fencing label, int seconds) {
    ModelNode dead = start(seed, label);
    dead.stop();
    assertThat(secondsUntilItLeaves(dead)).isLessThanOrEqualTo(seconds);
  }

  @ParameterizedTest
  @CsvSource({"7, DEFAULT, 18", "8, DEFAULT, 18", "9, FAST, 9", "10, FAST, 9"})
  void theLossOfTheLeaderAtTheSameMomentAddsOnlyItsLease(
      long seed, Workload.Fencing label, int seconds) {
    ModelNode dead = start(seed, label);
    world.controllers.killLeader(LEADER_LEASE);
    dead.stop();
    assertThat(secondsUntilItLeaves(dead))
        .isLessThanOrEqualTo(seconds + (int) LEADER_LEASE.toSeconds());
  }

  private int secondsUntilItLeaves(ModelNode node) {
    int waited = 0;
    for (; claim.podNode == node && waited < 120; waited++) {
      pass(1);
    }
    return waited;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void neitherAStoppedDaemonNorAShortPauseMovesIt(boolean onlyTheDaemon) {
    ModelNode node = start(5, Workload.Fencing.FAST);
    node.hostSurvives = onlyTheDaemon;
    node.stop();
    pass(onlyTheDaemon ? 120 : 3);
    node.start();
    pass(30);
    assertThat(world.counters).doesNotContainKey("VolumeFailedOver");
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 60})
  void timeWithoutTheApiIsNoEvidence(int outageSeconds) {
    ModelNode dead = start(6, Workload.Fencing.FAST);
    world.store.down = true;
    dead.stop();
    pass(outageSeconds);
    world.store.down = false;
    pass(2);
    assertThat(claim.podNode).isSameAs(dead);
    pass(30);
    assertThat(world.counters).containsKey("VolumeFailedOver");
  }
}
