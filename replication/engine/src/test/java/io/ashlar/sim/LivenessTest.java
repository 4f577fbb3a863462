package io.ashlar.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.ashlar.model.MembershipRules;
import io.ashlar.model.Snapshot;
import io.ashlar.protocol.machine.CoordinatorMachine;
import io.ashlar.runtime.SnapshotBlocks;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Each {@link Liveness} workload on its hardest hardware, and the rules that resumption relies on.
 */
final class LivenessTest {

  private final Liveness hardDisks =
      new Liveness(new SimRng(1), DiskProfile.HDD, LinkProfile.GIGABIT);
  private final Liveness farApart =
      new Liveness(new SimRng(1), DiskProfile.CONSUMER_SSD, LinkProfile.ACROSS_REGIONS);

  @Test
  void scatteredReadsFinishAtTheDisksPace() {
    assertThatCode(() -> hardDisks.scatteredReads(4)).doesNotThrowAnyException();
  }

  @Test
  void bulkWritersSlowDownAndKeepTheirReplicas() {
    assertThatCode(() -> farApart.bulkWrites(6)).doesNotThrowAnyException();
  }

  @Test
  void aHungDiskOrADeadNodeCostsThreeSeconds() {
    assertThatCode(() -> hardDisks.stall(true)).doesNotThrowAnyException();
    assertThatCode(() -> hardDisks.stall(false)).doesNotThrowAnyException();
  }

  @Test
  void aRebuildSurvivesEveryInterruption() {
    assertThat(Liveness.Interruption.values())
        .allSatisfy(each -> hardDisks.rebuild(each, 1, false));
  }

  @Test
  void aRebuildFinishesBesideASchedule() {
    assertThatCode(() -> farApart.rebuild(Liveness.Interruption.NOTHING, 1, true))
        .doesNotThrowAnyException();
  }

  @Test
  void aSweepToleratesWritesAndSnapshotsOnTheExtentsThatItCopies() {
    assertThat(LongStream.range(0, 4))
        .allSatisfy(seed ->
            new SweepChurn(
                    new LiveCluster(new SimRng(seed), DiskProfile.HDD, LinkProfile.GIGABIT, 0))
                .run());
  }

  @Test
  void snapshotsDoNotMultiplyARebuild() {
    assertThatCode(() -> hardDisks.rebuildWithSnapshots(30)).doesNotThrowAnyException();
  }

  @Test
  void aCatchUpSendsOnlyChangedBlocks() {
    assertThatCode(hardDisks::catchUp).doesNotThrowAnyException();
  }

  @Test
  void aRebuildSkipsTrimmedSpace() {
    assertThatCode(hardDisks::trimmedVolume).doesNotThrowAnyException();
  }

  @Test
  void aMissedTrimFreesTheDataAndLeavesItToAnOlderSnapshot() {
    LiveCluster cluster = hardDisks.cluster(0);
    LiveVolume volume = cluster.volume(2);
    LiveNode away = cluster.node(1);
    Liveness.fill(volume, 3_000, 1);
    volume.snapshot(1);
    for (int i = 0; i < 2; i++) { // moves the durable version past the snapshot
      Liveness.fill(volume, 1, 1);
      cluster.pass(10);
    }
    away.kill();
    volume.trim(0, 1 << 18);
    volume.awaitRequests(10);

    away.start();
    cluster.await("the catch-up", 20, () -> volume.isInSync(away));

    assertThat(cluster.extentsDescribed).isZero();
    assertThat(volume.store(away).mappedBlocks()).isZero();
    volume.verify();
  }

  @Test
  void aReadOnTheLastReplicasHungDiskIsNotRepeated() {
    LiveCluster cluster = hardDisks.cluster(0);
    LiveVolume volume = cluster.volume(1);
    Liveness.fill(volume, 1, 64);
    cluster.pass(10);
    SimDisk disk = cluster.node(0).disk;
    long before = disk.reads();

    disk.hang(200 * LiveCluster.SECOND);
    volume.readAndVerify(0, 1);
    volume.awaitRequests(201);

    assertThat(disk.reads() - before).isOne();
  }

  @Test
  void backupsClonesAndRollbacksSkipTrimmedSpace() {
    LiveCluster cluster = hardDisks.cluster(0);
    LiveVolume volume = hardDisks.trimmed(cluster);
    LiveNode node = cluster.node(0);
    Snapshot snapshot = volume.snapshot(1);
    volume.trim(0, LiveVolume.BLOCKS);
    volume.write(5, 1);
    volume.awaitRequests(120);

    List<SnapshotBlocks.Page> pages = new ArrayList<>();
    for (long from = 0; from >= 0; from = pages.getLast().nextBlock()) {
      SnapshotBlocks.list(
          volume.store(node),
          snapshot.number(),
          Optional.empty(),
          from,
          page -> pages.add(page.orElseThrow()));
      cluster.pass(1);
      assertThat(pages).hasSizeLessThan(20);
    }
    assertThat(
            pages.stream()
                .flatMap(page -> page.ranges().stream())
                .mapToLong(it -> it.count())
                .sum())
        .isEqualTo(256);

    volume.cloneOn(node, snapshot);
    cluster.await("hydration", 10, () -> cluster.logged("filled copied_bytes=1048576") == 1);

    volume.detach();
    volume.change(old -> MembershipRules.rollingBack(old, snapshot.number()));
    volume.attach(cluster.node(1));
    volume.expectContentOf(snapshot);
    volume.verify();
    assertThat(cluster.extentsDescribed).isBetween(16L, 40L);
  }

  @Test
  void aResumedRebuildSkipsWhatItHasAndReportsWhatIsLeft() {
    LiveCluster cluster = hardDisks.cluster(1);
    LiveVolume volume = cluster.volume(1);
    LiveNode target = cluster.node(1);
    Liveness.fill(volume, 1_024, 4);
    volume.addReplica(target);
    cluster.pass(44);
    assertThat(volume.progress().orElseThrow().secondsLeft()).isBetween(12L, 24L);

    target.kill();
    target.start();
    cluster.pass(4);

    CoordinatorMachine.Progress progress = volume.progress().orElseThrow();
    assertThat(progress.leftBytes()).isBetween(2L << 20, 5L << 20);
    assertThat(progress.doneBytes() + progress.leftBytes()).isEqualTo(16L << 20);
    cluster.await("the rebuild", 30, () -> volume.isInSync(target));
    assertThat(cluster.extentsDescribed).isLessThan(1_300);
    volume.verify();
  }

  @Test
  void aPromotionVoidsTheProgressOfARebuild() {
    LiveCluster cluster = hardDisks.cluster(1);
    LiveVolume volume = cluster.volume(2);
    LiveNode stale = cluster.node(1);
    LiveNode target = cluster.node(2);
    Liveness.fill(volume, 512, 4);
    Snapshot common = volume.snapshot(1);
    stale.kill();
    Liveness.fill(volume, 8, 8);
    volume.addReplica(target);
    cluster.pass(15);
    assertThat(volume.store(target).meta().incomplete().orElseThrow().progress().marks())
        .isNotEmpty();

    cluster.node(0).losePower();
    stale.start();
    volume.change(old -> MembershipRules.promoted(old, stale.replica));
    volume.attach(stale);
    cluster.await("the rebuild", 60, () -> volume.isInSync(target));

    volume.expectContentOf(common);
    assertThatCode(volume::verify).doesNotThrowAnyException();
  }
}
