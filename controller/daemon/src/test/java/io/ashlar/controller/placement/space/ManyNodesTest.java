package io.ashlar.controller.placement.space;

import static io.ashlar.controller.placement.space.SpaceBench.GIB;
import static io.ashlar.controller.placement.space.SpaceBench.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.replica.ReplicaAddition;
import io.ashlar.controller.state.Scheduling;
import io.ashlar.controller.state.VolumeKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rebuilds with more nodes than are considered for each replica. No time passes between them. */
final class ManyNodesTest {
  private static final int NODES = 2 * RunningLedger.FEW_NODES;

  @TempDir Path folder;
  private SpaceBench bench;

  @BeforeEach
  void open() {
    bench = new SpaceBench(folder, NODES);
  }

  @AfterEach
  void close() {
    bench.close();
  }

  /** Volumes with a replica on node 1 and another one missing. */
  private List<String> degraded(int count, long gib) {
    List<String> names = IntStream.range(0, count).mapToObj(it -> "v" + it).toList();
    for (String name : names) {
      bench.create(name, gib, 1);
      bench.setReplicas(name, 1);
    }
    bench.pass(Duration.ofSeconds(2));
    return names;
  }

  private List<Integer> rebuild(List<String> names) {
    names.forEach(name -> bench.reconcile(VolumeKeys.ofName(name)));
    return names.stream().flatMap(name -> bench.placed(name).stream().skip(1)).toList();
  }

  private void fillAllBut(int free) {
    IntStream.rangeClosed(2, NODES)
        .filter(it -> it != free)
        .forEach(it -> bench.disk(it).otherBytes = 95 * GIB);
  }

  @Test
  void theOnlySpaceIsFoundAndTakenOnce() {
    fillAllBut(70);
    assertThat(rebuild(degraded(5, 40))).containsExactly(70, 70);
  }

  @Test
  void theOnlyOtherZoneIsPreferred() {
    IntStream.rangeClosed(1, NODES).forEach(it -> bench.disk(it).zone = it == 70 ? "b" : "a");
    assertThat(rebuild(degraded(6, 1))).containsExactly(70, 70, 70, 70, 70, 70);
  }

  @Test
  void replicasSpreadOverTheNodes() {
    assertThat(rebuild(degraded(20, 1))).hasSize(20).doesNotHaveDuplicates();
  }

  @Test
  void aNodeThatWasJustCordonedTakesNoReplica() {
    fillAllBut(70);
    List<String> names = degraded(1, 1);
    assertThat(ReplicaAddition.plan(bench.cluster(), bench.volume("v0"), Set.of()).chosen())
        .hasSize(1);
    bench.cluster().nodes().schedule(node(70), Scheduling.CORDONED);
    assertThat(rebuild(names)).isEmpty();
  }
}
