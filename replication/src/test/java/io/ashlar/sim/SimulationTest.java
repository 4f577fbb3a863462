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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The production machines, runtime, codec and store under simulated faults. Tests of many seeds are
 * tagged slow, and the check {@code simulation} runs thousands. {@code -Dsim.seeds=N} runs more.
 */
final class SimulationTest {
  /** Seeds that failed once, each for a bug that was mended. */
  @ParameterizedTest
  @ValueSource(
      longs = {
        379, 541, 704, 1220, 1345, 1702, 2308, 2327, 2688, 3501, 5383, 6429, 6431, 6642, 6774, 7209,
        7660, 7918, 8576, 9938, 10150, 10176, 10431, 11025, 13333, 13889, 14437, 14765, 15783,
        16777, 18499, 18532, 19212
      })
  @Tag("slow")
  void seedsThatFailedOncePass(long seed) {
    SimSummary summary = new SimCluster(seed, false).run();
    assertThat(summary.writes).isPositive();
  }

  @Test
  @Tag("slow")
  void resyncsSurviveFaultsWhileTheyWaitForTheBudget() {
    long joins =
        LongStream.range(0, Long.getLong("sim.seeds", 60) / 4)
            .parallel()
            .map(i -> new SimCluster(SimCluster.FIRST_CONTENDED_SEED + i, false).run().joins)
            .sum();
    assertThat(joins).isPositive();
  }

  @Test
  @Tag("slow")
  void acknowledgedWritesSurviveFaultsWithInterleavedLoops() {
    long failovers =
        LongStream.range(0, Long.getLong("sim.seeds", 60) / 6)
            .parallel()
            .map(i -> new SimCluster(SimCluster.FIRST_MULTI_LOOP_SEED + i, false).run().failovers)
            .sum();

    assertThat(failovers).isPositive();
  }

  @Test
  @Tag("slow")
  void acknowledgedWritesSurviveFaultsWhileDisksAreBalanced() {
    SimSummary all = new SimSummary();
    LongStream.range(0, Long.getLong("sim.seeds", 60) / 4)
        .parallel()
        .mapToObj(i -> new SimCluster(SimCluster.FIRST_BALANCING_SEED + i, false).run())
        .forEachOrdered(all::add);

    assertThat(List.of(all.shardMoves, all.abortedShardMoves, all.killedShardMoves))
        .allMatch(happened -> happened > 0);
  }

  @Test
  @Tag("slow")
  void acknowledgedWritesSurviveFaultsWhileSeveralNodesWrite() {
    SimSummary all = new SimSummary();
    assertThatCode(
            () ->
                LongStream.range(0, Long.getLong("sim.seeds", 60) / 3)
                    .parallel()
                    .mapToObj(
                        i -> new SimCluster(SimCluster.FIRST_MULTI_ATTACH_SEED + i, false).run())
                    .forEachOrdered(all::add))
        .doesNotThrowAnyException();

    assertThat(List.of(all.forwarded, all.handovers, all.fencedAlone, all.failovers))
        .allMatch(happened -> happened > 0);
  }

  @Test
  void aCloseSurvivesAnEpochThatRisesMeanwhile() {
    assertThatCode(new SimCluster(SimCluster.FIRST_MULTI_ATTACH_SEED + 720, false)::run)
        .doesNotThrowAnyException();
  }

  @Test
  @Tag("slow")
  void aCoordinatorEndsOnceItsRecordIsWithheld() {
    long withheld =
        LongStream.range(0, Long.getLong("sim.seeds", 60) / 3)
            .parallel()
            .map(
                i -> {
                  SimCluster cluster = new SimCluster(SimCluster.FIRST_WITHHOLDING_SEED + i, false);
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
