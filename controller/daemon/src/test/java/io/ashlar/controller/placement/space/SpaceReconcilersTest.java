package io.ashlar.controller.placement.space;

import static io.ashlar.controller.placement.space.SpaceBench.GIB;
import static io.ashlar.controller.placement.space.SpaceBench.GRACE;
import static io.ashlar.controller.placement.space.SpaceBench.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.replica.drain.Rebalancer;
import io.ashlar.controller.state.Scheduling;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.model.Member;
import io.ashlar.model.VolumeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rebuilds, drains and moves in pools that are short of space. */
final class SpaceReconcilersTest {
  private static final int YIELD_SECONDS = (int) SpaceAdmission.YIELD_MAX.toSeconds();

  @TempDir Path folder;
  private SpaceBench bench;

  @BeforeEach
  void open() {
    bench = new SpaceBench(folder, 3);
  }

  @AfterEach
  void close() {
    bench.close();
  }

  private void lose(int node) {
    bench.disk(node).up = false;
    bench.pass(GRACE.plusMinutes(1));
  }

  private RebuildPlan plan() {
    return bench.cluster().space().view().plan();
  }

  /** Each pool is 72% full. */
  private List<String> fillPools() {
    List<String> names = new ArrayList<>();
    for (int index = 0; index < 9; index++) {
      names.add(bench.create("v" + index, 12, 1 + index % 3, 1 + (index + 1) % 3).spec().name());
    }
    return names;
  }

  @Test
  void rebuildsLeaveTheMarginAndContinueOnceThereIsSpace() {
    List<String> names = fillPools();
    lose(3);
    bench.run(60);

    assertThat(bench.leastFreeBytes).isGreaterThanOrEqualTo(10 * GIB);
    assertThat(names).filteredOn(bench::isHealthy).hasSize(5);
    assertThat(plan().count(RebuildPlan.Outcome.NO_SPACE)).isEqualTo(4);
    assertThat(bench.created).isEqualTo(2);

    Map.copyOf(plan().missingBytesByNode())
        .forEach(
            (node, bytes) -> bench.disk(node.equals(node(1)) ? 1 : 2).totalBytes += bytes * 9 / 8);
    bench.run(60);
    assertThat(names).allMatch(bench::isHealthy);
    assertThat(bench.events).isEmpty();
  }

  @Test
  void concurrentThreadsDoNotTakeTheSameSpace() throws Exception {
    List<Callable<Object>> work = new ArrayList<>();
    for (int index = 0; index < 8; index++) {
      String key = VolumeKeys.ofName(bench.create("v" + index, 10, 1, 3).spec().name());
      work.add(Executors.callable(() -> bench.reconcile(key)));
    }
    bench.disk(2).otherBytes = 55 * GIB;
    lose(3);
    try (ExecutorService threads = Executors.newFixedThreadPool(work.size())) {
      for (Future<Object> done : threads.invokeAll(work)) {
        done.get();
      }
    }
    assertThat(bench.cluster().volumesOn(node(2))).hasSize(3);
  }

  @Test
  void aNewLeaderSeesTheCopiesUnderWay() {
    fillPools();
    lose(3);
    bench.run(2);
    bench.changeLeader();
    bench.run(60);

    assertThat(bench.created).isEqualTo(2);
    assertThat(bench.events).isEmpty();
  }

  @Test
  void theLeastRedundantVolumeGoesFirstWhicheverAsksFirst() {
    bench.create("raised", 20, 1, 2);
    bench.setReplicas("raised", 2);
    bench.create("single", 25, 1);
    bench.setReplicas("single", 1);
    bench.disk(2).otherBytes = 60 * GIB;
    bench.disk(3).otherBytes = 60 * GIB;
    bench.report();

    bench.reconcile(VolumeKeys.ofName("raised"));
    bench.run(2 * YIELD_SECONDS);

    assertThat(bench.placed("single")).containsExactly(1, 3);
    assertThat(bench.placed("raised")).containsExactly(1, 2);
  }

  @Test
  void aVolumeThatCannotFitDoesNotHoldBackTheOthers() {
    bench.create("huge", 70, 1);
    bench.setReplicas("huge", 1);
    bench.create("small", 5, 1, 2);
    bench.setReplicas("small", 2);
    bench.disk(2).otherBytes = 60 * GIB;
    bench.disk(3).otherBytes = 60 * GIB;
    bench.report();
    bench.run(1);

    assertThat(bench.placed("small")).containsExactly(1, 2, 3);
    assertThat(bench.placed("huge")).containsExactly(1);
  }

  @Test
  void aVolumeYieldsOnlyBrieflyToOneThatIsNotDueYet() throws Exception {
    bench.close();
    bench = new SpaceBench(Files.createDirectory(folder.resolve("four")), 4);
    bench.create("waiting", 50, 1, 2);
    bench.create("raised", 45, 1, 4);
    bench.disk(2).up = false;
    bench.pass(Duration.ofSeconds(20));
    bench.setReplicas("raised", 2);
    bench.run(YIELD_SECONDS - 1);
    assertThat(bench.placed("raised")).containsExactly(1, 4);

    bench.run(2);
    assertThat(bench.placed("raised")).containsExactly(1, 3, 4);
  }

  @Test
  void anUnknownSizeIsNotZero() {
    bench.reportsSizes = false;
    bench.create("v", 40, 1, 3);
    bench.disk(2).otherBytes = 60 * GIB;
    lose(3);
    bench.run(5);

    assertThat(bench.placed("v")).containsExactly(1);
    assertThat(plan().isEstimated()).isTrue();
  }

  @Test
  void aCopyThatNoLongerFitsIsAbandonedOnceAndItsSpaceFreed() {
    bench.create("v", 60, 1, 3);
    lose(3);
    bench.run(10);
    assertThat(bench.placed("v")).containsExactly(1, 2);

    bench.disk(2).otherBytes = 40 * GIB;
    bench.run(30);
    assertThat(bench.placed("v")).containsExactly(1);
    assertThat(bench.disk(2).freeBytes()).isEqualTo(60 * GIB);

    bench.changeLeader();
    bench.pass(SpaceAdmission.BACKOFF);
    bench.run(60);
    assertThat(bench.events).containsExactly("CopyAbandoned");
    assertThat(bench.created).isOne();
    assertThat(bench.leastFreeBytes).isGreaterThan(5 * GIB);
  }

  @Test
  void anAbandonedCopyWaitsUnlessThePoolGrows() {
    aCopyIsAbandonedWhileThePoolIsFull();
    bench.disk(2).otherBytes = 0;
    bench.run(5);
    assertThat(bench.placed("v")).containsExactly(1);

    bench.disk(2).totalBytes += GIB;
    bench.run(5);
    assertThat(bench.placed("v")).containsExactly(1, 2);
  }

  private void aCopyIsAbandonedWhileThePoolIsFull() {
    bench.create("v", 60, 1, 3);
    lose(3);
    bench.run(10);
    bench.disk(2).otherBytes = 86 * GIB;
    bench.run(2);
    assertThat(bench.placed("v")).containsExactly(1);
  }

  @Test
  void onlyAsManyCopiesAreAbandonedAsNeeded() {
    for (String name : List.of("a", "b", "c")) {
      bench.create(name, 25, 1, 3);
    }
    lose(3);
    bench.run(5);
    bench.disk(2).otherBytes = 30 * GIB;
    bench.run(60);

    assertThat(List.of("a", "b", "c")).filteredOn(bench::isHealthy).hasSize(2);
    assertThat(bench.events).containsExactly("CopyAbandoned");
  }

  @Test
  void aLateSizeReportDoesNotCostACopy() {
    bench.create("v", 78, 1, 3);
    bench.disk(2).otherBytes = 11 * GIB;
    bench.copyBytesPerSecond = 4 * GIB;
    lose(3);
    for (int round = 0; round < 6; round++) {
      bench.reportsSizes = true;
      bench.run(1);
      bench.reportsSizes = false;
      bench.run(4);
    }
    assertThat(bench.isHealthy("v")).isTrue();
    assertThat(bench.events).isEmpty();
  }

  @Test
  void aReturningReplicaClaimsWhatItMissed() {
    bench.create("returning", 10, 1, 2);
    bench.outdate("returning", 2, 60);
    bench.create("other", 35, 3);
    bench.setReplicas("other", 1);
    bench.run(60);

    assertThat(bench.isHealthy("returning")).isTrue();
    assertThat(bench.placed("other")).containsExactly(3);
    assertThat(bench.events).isEmpty();
  }

  @Test
  void aReturningReplicaThatWouldFillItsPoolIsRebuiltElsewhere() {
    bench.create("v", 10, 1, 2);
    bench.disk(2).otherBytes = 50 * GIB;
    bench.outdate("v", 2, 60);
    bench.run(90);

    assertThat(bench.placed("v")).containsExactly(1, 3);
    assertThat(bench.leastFreeBytes).isGreaterThan(5 * GIB);
  }

  @Test
  void aStartingNodeThatReportsNoSizeYetKeepsItsReplicas() {
    bench.create("v", 10, 1, 2);
    bench.copyBytesPerSecond = 0;
    bench.disk(2).totalBytes = 0;
    bench.outdate("v", 2, 11);
    bench.run(30);

    assertThat(bench.placed("v")).containsExactly(1, 2);
    assertThat(bench.events).isEmpty();
  }

  @Test
  void aReturningReplicaMayUseTheReserve() {
    bench.create("v", 10, 1, 2);
    bench.disk(2).otherBytes = 86 * GIB;
    bench.copyBytesPerSecond = GIB / 20;
    bench.outdate("v", 2, 11);
    bench.run(30);

    assertThat(bench.placed("v")).containsExactly(1, 2);
    assertThat(bench.isHealthy("v")).isTrue();
  }

  @Test
  void aStaleReplicaIsKeptWhileTheInSyncOneIsGoneFromItsDisk() {
    VolumeId id = bench.create("v", 10, 1, 2).id();
    bench.disk(2).otherBytes = 89 * GIB;
    bench.copyBytesPerSecond = 0;
    bench.outdate("v", 2, 60);
    Member good = bench.disk(1).replicas.remove(id);
    bench.run(30);
    assertThat(bench.placed("v")).contains(2);

    bench.disk(1).replicas.put(id, good);
    bench.report();
    bench.run(1);
    assertThat(bench.placed("v")).doesNotContain(2);
  }

  @Test
  void aDrainedStaleReplicaIsKeptWhileTheInSyncOneIsGoneFromItsDisk() {
    VolumeId id = bench.create("v", 10, 1, 2).id();
    bench.copyBytesPerSecond = 0;
    bench.outdate("v", 2, 11);
    bench.setReplicas("v", 0);
    bench.disk(1).replicas.remove(id);
    bench.run(3);

    assertThat(bench.placed("v")).containsExactly(1, 2);
  }

  @Test
  void aDrainMovesWhatFitsAndKeepsTheRest() {
    List<String> names = fillPools();
    bench.cluster().nodes().schedule(node(3), Scheduling.DRAINING);
    bench.run(60);

    assertThat(names).allMatch(bench::isHealthy);
    assertThat(bench.cluster().volumesOn(node(3))).hasSize(4);
    assertThat(bench.leastFreeBytes).isGreaterThanOrEqualTo(10 * GIB);
  }

  @Test
  void aMoveCountsTheCopiesUnderWayToItsTarget() {
    bench.create("rebuilt", 60, 2);
    bench.setReplicas("rebuilt", 1);
    bench.create("moved", 30, 1, 2);
    bench.disk(1).otherBytes = 60 * GIB;
    bench.copyBytesPerSecond = 0;
    bench.report();
    bench.run(1);
    Rebalancer rebalancer = new Rebalancer(bench.cluster(), bench.events(), () -> bench.now, true);
    rebalancer.step();
    bench.pass(Duration.ofMinutes(1));
    rebalancer.step();
    assertThat(bench.placed("rebuilt")).containsExactly(2, 3);
    assertThat(bench.placed("moved")).containsExactly(1, 2);

    bench.change("rebuilt", it -> it.deleting(""));
    rebalancer.step();
    assertThat(bench.placed("moved")).contains(3);
  }
}
