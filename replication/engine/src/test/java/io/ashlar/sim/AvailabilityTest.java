package io.ashlar.sim;

import static io.ashlar.sim.SimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ashlar.sim.GrayFaults.Kind;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Directed runs of {@link Availability}. */
final class AvailabilityTest {
  private final SimCluster cluster =
      LongStream.iterate(Workload.AVAILABILITY.seed(0), seed -> seed + 1)
          .mapToObj(seed -> new SimCluster(seed, false))
          .filter(it -> it.nodes().size() == 3)
          .findFirst()
          .orElseThrow();

  private SimSummary faults(boolean atAttachedNode, Consumer<Availability> faults) {
    assertThatCode(() ->
            cluster.runWith(() ->
                faults.accept(new Availability(cluster, new SimRng(1), node(atAttachedNode)))))
        .doesNotThrowAnyException();
    return cluster.summary();
  }

  private SimNode node(boolean attached) {
    return cluster.nodes().stream()
        .filter(it -> (it == cluster.consumer()) == attached)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void anIdleVolumeFailsOverAfterItsLinkFlapsAndDies() {
    SimSummary summary =
        faults(
            true,
            run -> {
              cluster.load(false);
              run.suffer(Kind.NONE, SECOND);
              run.suffer(Kind.LINK_DOWN, 3 * SECOND);
              run.suffer(Kind.CUT_FROM_PEERS, SECOND); // the controller's connection recovers first
              assertThat(cluster.records().view().membership().inSync()).hasSize(3);
              run.endure(Kind.LINK_DOWN);
            });
    assertThat(summary.failovers).isOne();
  }

  @Test
  void aNodeThatIsCutFromItsPeersDiesWithoutTakingTheVolumeAlong() {
    SimSummary summary =
        faults(
            true,
            run -> {
              // A read that waits for a lease, and not behind a write.
              cluster
                  .events()
                  .after(
                      6 * SECOND, () -> cluster.consumer().client().orElseThrow().readBlocks(0, 1));
              run.suffer(Kind.CUT_FROM_PEERS, 20 * SECOND);
              run.endure(Kind.POWER_LOSS);
            });
    assertThat(summary.failovers).isOne();
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT_FROM_PEERS", "PEERS_FLAP", "LARGE_FRAMES_DROPPED"})
  void aVolumeLeavesALiveNodeThatBlocksIt(Kind kind) {
    assertThat(faults(true, run -> run.endure(kind)).linkFailovers).isOne();
  }

  @Test
  void aLossyReplicaStaysOut() {
    SimSummary summary = faults(false, run -> run.endure(Kind.LOSS));
    assertThat(summary.removals).isOne();
    assertThat(summary.failovers).isZero();
  }
}
