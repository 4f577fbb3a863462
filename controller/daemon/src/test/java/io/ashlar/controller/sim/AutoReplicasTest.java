package io.ashlar.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How many copies a volume gets by default, and what the third one is for. */
final class AutoReplicasTest {
  private static final long GIB = ModelSite.GIB;

  private ClusterRun run;
  private World world;
  private ModelSite site;

  private List<ModelNode> install(long seed, int count) {
    run = new ClusterRun(seed, Preset.PLACEMENT);
    world = run.world;
    site = run.site;
    List<ModelNode> nodes =
        Stream.generate(() -> world.addNode("zone", 100 * GIB)).limit(count).toList();
    run.timeline.runUntilCalm();

    return nodes;
  }

  private VolumeId create(int replicas, String failureMode) {
    String name = site.newName("data");
    return site.get(() -> site.client().create(name, GIB, replicas, failureMode));
  }

  private int copies(VolumeId volume) {
    return site.record(volume).spec().copies();
  }

  private int defaultCopies() {
    return copies(create(SimClient.AUTO, "soft"));
  }

  private void settle() {
    run.timeline.note("waits", "");
    run.timeline.run(Duration.ofSeconds(30));
  }

  @ParameterizedTest
  @CsvSource({"1,2", "2,2", "3,3", "5,3"})
  void threeCopiesNeedThreeNodes(int nodes, int copies) {
    install(1, nodes);
    assertThat(defaultCopies()).isEqualTo(copies);
  }

  @Test
  void anExplicitCountOrFailureModeKeepsItsMeaning() {
    install(1, 3);
    assertThat(copies(create(1, "soft"))).isEqualTo(2);
    assertThat(copies(create(SimClient.AUTO, "hard"))).isEqualTo(2);
  }

  @Test
  void aCordonedOrRebootingNodeCountsButNotOneThatIsGoneOrFullOrTheOnlyApiServer() {
    ModelNode node = install(1, 3).getFirst();
    world.kubernetes.cordoned.add(node.id);
    settle();
    assertThat(defaultCopies()).as("cordoned").isEqualTo(3);
    world.kubernetes.cordoned.clear();

    world.kubernetes.controlPlane = Set.of(node.id);
    settle();
    assertThat(defaultCopies()).as("API server").isEqualTo(2);
    world.kubernetes.controlPlane = Set.of();

    node.pools.get("default").capacityBytes = GIB / 20;
    settle();
    assertThat(defaultCopies()).as("too small").isEqualTo(2);
    node.pools.get("default").capacityBytes = 100 * GIB;
    settle();

    node.stop();
    settle();
    assertThat(defaultCopies()).as("rebooting").isEqualTo(3);
    run.timeline.run(Duration.ofMinutes(20));
    assertThat(defaultCopies()).as("gone").isEqualTo(2);
  }

  @Test
  void theFirstVolumeWaitsForANodeWhoseDaemonIsStarting() {
    install(1, 2);
    site.restartController();
    ModelNode late = world.addNode("zone", 100 * GIB);
    late.stop();
    late.hostSurvives = true;
    settle();
    assertThatThrownBy(() -> site.client().create("first", GIB, SimClient.AUTO, "soft"))
        .hasMessageContaining("still starting");
    late.start();
    assertThat(defaultCopies()).isEqualTo(3);
  }

  @Test
  void autoRaisesAnExistingVolumeOnlyOnceThereIsAThirdNode() {
    install(1, 2);
    VolumeId volume = create(SimClient.AUTO, "soft");
    Runnable raise = () -> site.client().set(volume, Map.of("ashlar.io/replicas", "auto"));
    site.call(raise);
    assertThat(copies(volume)).isEqualTo(2);

    world.addNode("zone", 100 * GIB);
    settle();
    site.call(raise);
    run.timeline.runUntilCalm();
    assertThat(site.record(volume).membership().inSyncNodes()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  void inARollingDrainUnderWritesNoDiskIsTheOnlyOneWithAnAcknowledgedWrite(int seed) {
    assertThat(fewestCopiesInRollingDrain(seed, SimClient.AUTO)).isGreaterThanOrEqualTo(2);
  }

  @Test
  void withTwoCopiesOneIs() {
    assertThat(fewestCopiesInRollingDrain(3, 1)).isEqualTo(1);
  }

  /** Drains and reboots each node in turn. Counts the disks that have every acknowledged write. */
  private long fewestCopiesInRollingDrain(int seed, int replicas) {
    List<ModelNode> nodes = install(seed, 3 + seed % 3);
    for (int index = 0; index < 4; index++) {
      ModelClaim claim = new ModelClaim(world, "db" + index, 20 * GIB, replicas, "soft");
      claim.wantsPod = true;
      world.claims.add(claim);
    }
    run.timeline.runUntilCalm();
    AtomicLong fewest = new AtomicLong(Long.MAX_VALUE);
    run.everyRound(() -> {
      for (ModelClaim claim : world.claims) {
        claim.volume.growthBytes = 1 << 20;
        fewest.accumulateAndGet(claim.volume.good().count(), Math::min);
      }
    });
    for (ModelNode node : nodes) {
      run.timeline.note("drains", node);
      world.kubernetes.drain(node);
      assertThat(
              run.timeline.runUntil(
                  Duration.ofMinutes(10), () -> !world.kubernetes.guards.contains(node.id)))
          .as("the drain of %s ends", node)
          .isTrue();
      node.stop();
      List<Long> before = world.claims.stream().map(it -> it.volume.writes).toList();
      run.timeline.run(Duration.ofSeconds(60));
      for (int index = 0; index < before.size(); index++) {
        assertThat(world.claims.get(index).volume.writes).isGreaterThan(before.get(index));
      }
      // The next drain begins at once, before this node has caught up.
      node.start();
      world.kubernetes.evicting.remove(node.id);
      world.kubernetes.cordoned.remove(node.id);
    }
    return fewest.get();
  }
}
