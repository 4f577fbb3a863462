package io.ashlar.controller.replica;

import static io.ashlar.controller.replica.CopyBench.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.placement.Placement;
import io.ashlar.controller.placement.PlacementRequest;
import io.ashlar.controller.state.VolumeSpec;
import io.ashlar.controller.status.health.PoolWarnings;
import io.ashlar.model.FailureMode;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FullPoolTest {
  @TempDir Path folder;
  private CopyBench bench;

  @BeforeEach
  void open() {
    bench = new CopyBench(folder);
    bench.hear(1, 2, 3);
  }

  @AfterEach
  void close() {
    bench.close();
  }

  private void fill(int node, int percent) {
    bench.usedPercent.put(node, percent);
    bench.hear(node);
  }

  @Test
  void warnsOncePerLevel() {
    PoolWarnings warnings = new PoolWarnings(bench.nodes, bench.kube.events(), () -> bench.now);
    for (int percent : new int[] {70, 81, 79, 82, 100, 98, 100, 50, 40}) {
      fill(1, percent);
      warnings.step();
    }
    assertThat(bench.kube.reasons()).containsExactly("PoolFilling", "PoolFull", "PoolHasSpace");
  }

  @Test
  void aStaleReplicaInAFullPoolIsRebuiltElsewhere() {
    bench.createDegraded(FailureMode.SOFT);
    bench.reconcile(CopyBench.KEY);
    assertThat(bench.members()).containsOnly(node(1), node(2));
    fill(2, 100);
    bench.reconcile(CopyBench.KEY);
    assertThat(bench.members()).contains(node(3));
  }

  @Test
  void newReplicasAvoidAFillingPoolEvenIfItHasFewest() {
    VolumeSpec spec = bench.create(FailureMode.SOFT).value().spec();
    fill(3, 81);
    assertThat(bench.cluster.plan(PlacementRequest.more(2, spec, Set.of(), Set.of())).chosen())
        .extracting(Placement.Chosen::node)
        .containsOnly(node(1), node(2));
  }
}
