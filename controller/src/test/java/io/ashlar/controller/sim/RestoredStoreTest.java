package io.ashlar.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The metadata store goes back to before an eviction, and its age does not show that. */
final class RestoredStoreTest {
  private final ModelSite site =
      new ModelSite(1, new ModelTarget(), new HashMap<>(), this::timeline);
  private final World world = site.world;
  private final Timeline timeline = new Timeline(world, site::checkRound);
  private VolumeId volume;

  private Timeline timeline() {
    return timeline;
  }

  private ModelNode node(int number) {
    return world.nodes.get(new NodeId("node" + number));
  }

  @BeforeEach
  void outdateAReplicaAndRestore() {
    timeline.runUntilCalm();
    volume = site.get(() -> site.client().create("data", ModelSite.GIB, 1, "alwayson"));
    site.workloads.bind("data", volume);
    ModelWorkloads.Pod pod = site.workloads.new Pod("data");
    pod.pinned = Optional.of(node(2));
    site.workloads.pods.add(pod);
    site.await("the pod", () -> pod.running);
    timeline.run(Duration.ofSeconds(10));
    SimStore.Backup backup = world.store.backup();
    node(1).stop();
    var _ = site.writeMounted(volume);
    site.await("an eviction", () -> site.record(volume).membership().inSyncCount() == 1);
    timeline.run(Duration.ofSeconds(10));
    assertThat(world.truth(volume).good()).hasSize(1);

    world.controllers.killAll();
    node(2).stop();
    world.store.restoreKeepingAge(backup);
    world.controllers.startAll();
    timeline.note("restored_stores", "");
    assertThat(site.record(volume).membership().inSyncCount()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 20})
  void aReplicasEpochRevealsIt(int secondsUntilTheNodesStart) {
    timeline.run(Duration.ofSeconds(secondsUntilTheNodesStart));
    node(1).start();
    node(2).start();
    timeline.note("node_starts", "");
    timeline.runUntilCalm();

    assertThat(site.record(volume).era()).isEqualTo(1);
    assertThat(world.truth(volume).good()).hasSize(2);
  }
}
