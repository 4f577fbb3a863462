package io.ashlar.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Three nodes, of which the first runs an API server, and volumes with two replicas. */
final class SoleApiServerTest {
  private final ClusterRun run = new ClusterRun(1, Preset.PLACEMENT);
  private final World world = run.world;
  private final List<ModelNode> nodes =
      Stream.generate(() -> world.addNode("zone", 100L << 30)).limit(3).toList();
  private final ModelNode server = nodes.getFirst();

  private void createVolumes() {
    run.timeline.runUntilCalm();
    for (int index = 0; index < 6; index++) {
      ModelClaim claim = new ModelClaim(world, "db" + index, 1L << 30, 1, "soft");
      claim.wantsPod = true;
      claim.podNode = nodes.get(1 + index % 2);
      world.claims.add(claim);
      run.timeline.run(Duration.ofSeconds(10));
    }
    run.timeline.runUntilCalm();
  }

  @Test
  void newVolumesAvoidIt() {
    world.kubernetes.controlPlane = Set.of(server.id);
    createVolumes();
    assertThat(server.all()).isEmpty();
    assertThat(world.counters).doesNotContainKey("ReplicaMoved");
  }

  @Test
  void replicasLeaveItUnlessTheirPodRunsThere() {
    world.kubernetes.controlPlane = Set.of(server.id, nodes.get(1).id);
    createVolumes();
    assertThat(server.all()).hasSize(4);
    ModelReplica local = server.all().getFirst();
    world.claimOf(local.volume.id).orElseThrow().podNode = server;
    run.timeline.runUntilCalm();
    world.kubernetes.controlPlane = Set.of(server.id);
    run.timeline.run(Duration.ofHours(2));
    run.timeline.runUntilCalm();
    assertThat(server.all()).containsExactly(local);
  }
}
