package io.ashlar.controller.replica.drain;

import static io.ashlar.controller.replica.CopyBench.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.placement.PlacementRequest;
import io.ashlar.controller.placement.space.ReplicaSizes;
import io.ashlar.controller.replica.CopyBench;
import io.ashlar.controller.state.Scheduling;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.FailureMode;
import io.ashlar.model.Member;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.VolumeParameter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RebalancerTest {
  @TempDir Path folder;
  private CopyBench bench;
  private Rebalancer rebalancer;
  private int[] alive = {1, 2, 3};

  @BeforeEach
  void open() {
    bench = new CopyBench(folder);
    bench.hear(alive);
    bench.create(FailureMode.SOFT);
    lead(true);
  }

  @AfterEach
  void close() {
    bench.close();
  }

  private void lead(boolean rebalance) {
    rebalancer = new Rebalancer(bench.cluster, bench.kube.events(), () -> bench.now, rebalance);
  }

  private void zones(String... zones) {
    for (int index = 0; index < zones.length; index++) {
      bench.kube.labels.put(node(index + 1), Map.of(PlacementRequest.ZONE, zones[index]));
    }
  }

  private void set(VolumeParameter parameter, String value) {
    bench.change(it -> it.withSpec(it.spec().withSettings(Map.of(parameter.key(), value))));
  }

  private void pass(int seconds) {
    rebalancer.step();
    bench.pass(Duration.ofSeconds(seconds));
    bench.hear(alive);
    rebalancer.step();
    reconcile();
  }

  private void reconcile() {
    bench.cluster.volumes().list().forEach(it -> bench.reconcile(it.key()));
    assertThat(bench.cluster.volumes().cached().values())
        .allMatch(it -> it.membership().inSync().size() >= it.spec().copies())
        .filteredOn(it -> it.replicas().size() > it.spec().copies())
        .flatMap(it -> it.replicas().stream().map(Member::node).distinct().toList())
        .as("the nodes of running moves")
        .doesNotHaveDuplicates();
  }

  /** Does what the coordinators would: resyncs new replicas, then releases the leaving ones. */
  private void resync() {
    for (Versioned<VolumeRecord> volume : bench.cluster.volumes().list()) {
      bench
          .cluster
          .volumes()
          .update(
              volume.key(),
              it ->
                  it.withMembership(
                      it.membership()
                          .withMembers(
                              it.replicas().stream().map(RebalancerTest::resynced).toList())));
    }
    reconcile();
  }

  private static Member resynced(Member member) {
    if (member.leaving()) {
      return member.withState(ReplicaState.OUTDATED);
    }
    return member.inSync()
        ? member
        : member.withState(ReplicaState.SYNCING).withState(ReplicaState.IN_SYNC);
  }

  @Test
  void aReturningZoneGetsAReplicaAfterADelayAndAcrossLeaders() {
    zones("a", "a", "b");
    bench.attach(1);
    pass(50);
    assertThat(bench.members()).hasSize(2);
    pass(20);
    lead(true);
    pass(70);
    assertThat(bench.members()).hasSize(3);
    assertThat(bench.cluster.health().of(bench.volume().value()).impaired()).isFalse();
    resync();
    pass(3600);
    assertThat(bench.members()).containsOnly(node(1), node(3));
    assertThat(bench.kube.reasons()).containsExactly("ReplicaMoving", "ReplicaMoved");
  }

  @Test
  void movesOnDifferentNodesRunTogether() {
    alive = new int[] {1, 2, 3, 4, 5, 6};
    zones("a", "a", "a", "a", "b", "b");
    bench.hear(alive);
    for (String name : List.of("second", "third")) {
      bench.create(name, FailureMode.SOFT, List.of(CopyBench.member(3), CopyBench.member(4)));
    }
    pass(70);
    pass(1);
    assertThat(bench.kube.reasons()).containsExactly("ReplicaMoving", "ReplicaMoving");
  }

  private List<String> places() {
    return bench.volume().value().replicas().stream()
        .map(it -> it.node() + ":" + it.pool())
        .toList();
  }

  @Test
  void aChangeOfClassStaysOnItsNodeIfItCan() {
    bench.fast.addAll(List.of(1, 3));
    set(VolumeParameter.DISK_CLASS, "fast");

    pass(20);
    assertThat(places()).containsExactly("n1:default", "n2:default", "n1:fast");
    resync();
    pass(1);
    resync();

    assertThat(places()).containsExactly("n1:fast", "n3:fast");
  }

  @Test
  void aChangeOfClassThatIsTakenBackDropsItsNewReplica() {
    bench.fast.addAll(List.of(1, 2));
    set(VolumeParameter.DISK_CLASS, "fast");
    pass(20);
    assertThat(places()).hasSize(3);

    set(VolumeParameter.DISK_CLASS, "default");
    pass(1);

    assertThat(places()).containsExactly("n1:default", "n2:default");
    assertThat(bench.volume().value().replicas()).noneMatch(Member::leaving);
  }

  @Test
  void aMissingReplicaIsBuiltInTheFormerClassIfTheNewOneHasNoNode() {
    bench.fast.add(1);
    set(VolumeParameter.DISK_CLASS, "fast");
    bench.change(it -> it.withSpec(it.spec().withCopies(2, FailureMode.SOFT)));

    bench.reconcile(CopyBench.KEY);

    assertThat(places()).containsExactly("n1:default", "n2:default", "n3:default");
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "unaware", "cordoned", "unreachable"})
  void nothingMoves(String obstacle) {
    zones("a", "a", "b");
    switch (obstacle) {
      case "off" -> lead(false);

      case "unaware" -> set(VolumeParameter.TOPOLOGY_AWARE, "false");
      case "cordoned" -> bench.kube.cordoned.add(node(2));
      default -> alive = new int[] {1, 3};
    }
    pass(300);
    assertThat(bench.members()).containsOnly(node(1), node(2));
  }

  @ParameterizedTest
  @ValueSource(strings = {"timeout", "cordon", "drain", "failure"})
  void aMoveIsUndoneAndNotRetriedAtOnce(String cause) {
    zones("a", "a", "b");
    pass(70);
    switch (cause) {
      case "timeout" -> pass(3600);
      case "cordon" -> bench.kube.cordoned.add(node(3));
      case "drain" -> bench.nodes.schedule(node(3), Scheduling.DRAINING);
      default -> alive = new int[] {1, 2};
    }
    pass(20);
    pass(300);
    assertThat(bench.members()).containsOnly(node(1), node(2));
    assertThat(bench.volume().value().replicas()).noneMatch(Member::leaving);
    assertThat(bench.kube.reasons()).containsExactly("ReplicaMoving", "ReplicaMoveCancelled");
  }

  @Test
  void aReplicaFollowsThePodWithinItsZone() {
    zones("a", "b", "b");
    bench.attach(3);
    pass(3600);
    assertThat(bench.members()).hasSize(2);
    set(VolumeParameter.AUTOMATIC_DATA_LOCALITY, "true");
    pass(20);
    resync();
    assertThat(bench.members()).containsOnly(node(1), node(3));
  }

  @Test
  void aMisplacedReplicaStaysUntilANodeCanTakeIt() {
    lead(false);
    zones("a", "b", "b");
    set(VolumeParameter.NODE_SELECTOR, PlacementRequest.ZONE + "=a");
    pass(20);
    pass(20);
    assertThat(bench.kube.reasons()).containsExactly("ReplicaMisplaced");
    zones("a", "b", "a");
    pass(20);
    resync();
    assertThat(bench.members()).containsOnly(node(1), node(3));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a,a,a,a", "a,a,b,b", "a,b,a,b", "a,b,c,d"})
  void newNodesAreFilledUntilTheClusterIsBalanced(String layout) {
    alive = new int[] {1, 2, 3, 4};
    zones(layout.split(",", -1));
    for (int volume = 1; volume < 8; volume++) {
      bench.create(
          "v" + volume, FailureMode.SOFT, List.of(CopyBench.member(1), CopyBench.member(2)));
    }
    for (int round = 0; round < 12; round++) {
      pass(601);
      resync();
    }

    assertThat(Collections.frequency(bench.kube.reasons(), "ReplicaMoving")).isBetween(1, 8);
    for (int number : alive) {
      assertThat(bench.cluster.volumesOn(node(number))).hasSizeBetween(2, 6);
    }
    assertThat(bench.cluster.volumes().cached().values())
        .allMatch(it ->
            it.replicas().stream()
                    .map(member -> bench.kube.labels.get(member.node()))
                    .distinct()
                    .count()
                == (layout.contains("b") ? 2 : 1));
  }

  private void fillFirstPool(long replicaGib) {
    bench.usedPercent.put(1, 90);
    bench.sizes = (_, _) -> Optional.of(new ReplicaSizes.Size(1 << 20, replicaGib << 30, 1 << 20));
  }

  @Test
  void aReplicaLeavesAFillingPoolAndDoesNotFollowItsPodBack() {
    lead(false);
    set(VolumeParameter.AUTOMATIC_DATA_LOCALITY, "true");
    bench.attach(1);
    fillFirstPool(10);
    pass(20);
    resync();
    bench.usedPercent.put(1, 80);
    pass(20);
    pass(3600);
    assertThat(bench.members()).containsOnly(node(2), node(3));
  }

  @Test
  void aMoveForSpaceDoesNotFillItsTarget() {
    fillFirstPool(40);
    bench.usedPercent.put(3, 40);
    pass(20);
    assertThat(bench.members()).containsOnly(node(1), node(2));
  }
}
