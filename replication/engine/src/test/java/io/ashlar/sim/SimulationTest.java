package io.ashlar.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The production machines, runtime, codec and store under simulated faults. Tests of many seeds are
 * tagged slow, and the check {@code simulation} runs thousands. {@code -Dsim.seeds=N} runs more.
 */
final class SimulationTest {
  @Test
  void aNamedWorkloadKeepsItsReleasedSeeds() {
    assertThat(Workload.named("families").orElseThrow().seed(7)).isEqualTo(4_000_000_007L);
    assertThat(Workload.values()).allMatch(it -> Workload.of(it.seed(123_456_789_012L)) == it);
  }

  @Test
  @Tag("slow")
  void resyncsSurviveFaultsWhileTheyWaitForTheBudget() {
    long joins =
        LongStream.range(0, Long.getLong("sim.seeds", 60) / 4)
            .parallel()
            .map(i -> new SimCluster(Workload.CONTENTION.seed(i), false).run().joins)
            .sum();
    assertThat(joins).isPositive();
  }

  @Test
  @Tag("slow")
  void acknowledgedWritesSurviveFaultsWithInterleavedLoops() {
    long failovers = 0;
    long linkMoves = 0;
    for (long i = 0; i < Long.getLong("sim.seeds", 60) / 6; i++) {
      SimCluster cluster = new SimCluster(Workload.LOOPS.seed(i), false);
      failovers += cluster.run().failovers;
      linkMoves += cluster.network().linkMoves();
    }

    assertThat(failovers).isPositive();
    assertThat(linkMoves).isGreaterThan(100);
  }

  @Test
  @Tag("slow")
  void acknowledgedWritesSurviveFaultsWhileDisksAreBalanced() {
    SimSummary all = new SimSummary();
    LongStream.range(0, Long.getLong("sim.seeds", 60) / 4)
        .parallel()
        .mapToObj(i -> new SimCluster(Workload.BALANCING.seed(i), false).run())
        .forEachOrdered(all::add);

    assertThat(List.of(all.shardMoves, all.abortedShardMoves, all.killedShardMoves))
        .allMatch(happened -> happened > 0);
  }

  @Test
  @Tag("slow")
  void acknowledgedWritesSurviveFaultsWhileSeveralNodesWrite() {
    SimSummary all = new SimSummary();
    assertThatCode(() ->
            LongStream.range(0, Long.getLong("sim.seeds", 60) / 3)
                .parallel()
                .mapToObj(i -> new SimCluster(Workload.MULTI_ATTACH.seed(i), false).run())
                .forEachOrdered(all::add))
        .doesNotThrowAnyException();

    assertThat(List.of(all.forwarded, all.handovers, all.fencedAlone, all.failovers))
        .allMatch(happened -> happened > 0);
  }

  @Test
  @Tag("slow")
  void aCoordinatorEndsOnceItsRecordIsWithheld() {
    long withheld =
        LongStream.range(0, Long.getLong("sim.seeds", 60) / 3)
            .parallel()
            .map(i -> {
              SimCluster cluster = new SimCluster(Workload.WITHHOLDING.seed(i), false);
              cluster.run();
              return cluster.records().withheld();
            })
            .sum();

    assertThat(withheld).isPositive();
  }

  @Test
  void aSeedRunTwiceHasOneTrace() {
    SimCluster first = new SimCluster(7, true);
    first.run();
    SimCluster second = new SimCluster(7, true);
    second.run();
    assertThat(second.trace()).isEqualTo(first.trace());
  }

  @Test
  @Tag("slow")
  void aSeedMeansTheSameInAnotherJvm() throws IOException, InterruptedException {
    SimCluster here = new SimCluster(11, false);
    here.run();
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process process =
        new ProcessBuilder(
                java,
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                "io.ashlar.sim.SimMain",
                "11",
                "1")
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.PIPE)
            .directory(new File("."))
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    assertThat(output).contains(String.format("fingerprint %016x", here.fingerprint()));
  }
}
