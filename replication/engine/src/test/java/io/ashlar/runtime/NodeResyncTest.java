package io.ashlar.runtime;

import static io.ashlar.model.FailureMode.ALWAYSON;
import static io.ashlar.model.FailureMode.HARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.protocol.Timing;
import io.ashlar.runtime.MultiVolumeCluster.Volume;
import io.ashlar.sim.SimRng;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The resync budget with real coordinators, replicas and stores, at 256 KiB/s of virtual time. */
final class NodeResyncTest {
  /** Of those that the cluster writes, which are a quarter full. */
  private static final int EXTENTS_PER_SECOND = 4;

  /** The smallest part, 1 MiB, which is paid for after it has begun. */
  private static final int PART_EXTENTS = 16;

  private MultiVolumeCluster cluster;

  private void start(int slots) throws IOException {
    cluster =
        new MultiVolumeCluster(
            Timing.DEFAULT.withResyncExtentsPerSecond(1).withResyncConcurrency(slots));
  }

  @AfterEach
  void waitingFailsNoAttempt() {
    assertThat(cluster.log).noneMatch(event -> event.matches("event=resync_(given_up|differs).*"));
  }

  @Test
  void aHundredResyncsFromSeveralCoordinatorsShareTheTargetsBudget() throws IOException {
    start(4);
    List<Volume> volumes =
        IntStream.range(0, 100)
            .mapToObj(i -> cluster.volume(ALWAYSON, 12, List.of(i % 2)))
            .toList();
    volumes.forEach(volume -> volume.replicateTo(2));
    cluster.pass(30);
    assertThat(cluster.budget(2).active()).isEqualTo(4);
    assertThat(volumes.stream().mapToLong(volume -> volume.extentsOn(2)).sum())
        .isLessThanOrEqualTo(30 * EXTENTS_PER_SECOND + PART_EXTENTS);
    cluster.pass(300);
    assertThat(cluster.resynced).containsExactlyInAnyOrderElementsOf(volumes);
    assertThat(volumes).allMatch(volume -> volume.extentsOn(2) == 12);
    assertThat(cluster.budget(2).active()).isZero();
  }

  @Test
  void blockedWritesThenTheLeastRedundantVolumePreempt() throws IOException {
    start(1);
    Volume redundant = cluster.volume(ALWAYSON, 20, List.of(0, 1));
    Volume exposed = cluster.volume(ALWAYSON, 40, List.of(1));
    Volume blocked = cluster.volume(HARD, 80, List.of(0, 1));
    for (Volume volume : List.of(redundant, exposed, blocked)) {
      volume.replicateTo(2);
      cluster.pass(1);
    }
    cluster.pass(60);
    assertThat(cluster.resynced).containsExactly(blocked, exposed, redundant);
  }

  @Test
  void nodesThatResyncFromEachOtherDoNotDeadlock() throws IOException {
    start(1);
    List<Volume> volumes =
        IntStream.range(0, 6).mapToObj(i -> cluster.volume(HARD, 12, List.of(i % 3))).toList();
    for (int i = 0; i < volumes.size(); i++) {
      volumes.get(i).replicateTo((i + 1) % 3);
      volumes.get(i).replicateTo((i + 2) % 3);
    }
    cluster.pass(60);
    assertThat(cluster.resynced).hasSize(12);
  }

  @Test
  void throttledResyncsCompleteUnderWritesThatOutpaceThem() throws IOException {
    start(1);
    List<Volume> volumes =
        List.of(cluster.volume(ALWAYSON, 64, List.of(0)), cluster.volume(ALWAYSON, 64, List.of(1)));
    for (Volume volume : volumes) {
      volume.writeContinuously(new SimRng(1));
      volume.replicateTo(2);
    }
    for (int second = 0; second < 40; second++) {
      volumes.forEach(volume -> volume.acknowledged = 0);
      cluster.pass(1);
      assertThat(volumes).allMatch(volume -> volume.acknowledged > EXTENTS_PER_SECOND);
    }
    assertThat(cluster.resynced).containsExactlyInAnyOrderElementsOf(volumes);
  }
}
