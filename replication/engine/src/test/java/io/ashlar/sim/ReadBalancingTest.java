package io.ashlar.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.Blocks;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReadRouting;
import io.ashlar.model.ReadRouting.Policy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which replicas serve reads and resyncs, and at what rate in virtual time. */
final class ReadBalancingTest {
  private static final int EXTENTS = 16;
  private LiveCluster cluster;
  private LiveVolume volume;

  private void start(DiskProfile disk, LinkProfile link, int replicas) {
    cluster = new LiveCluster(new SimRng(1), disk, link, 0);
    volume = cluster.volume(replicas);
    Liveness.fill(volume, EXTENTS, Blocks.EXTENT_BLOCKS);
    cluster.pass(10);
  }

  /**
   * @param zones a letter for each node
   */
  private void route(Policy policy, String zones) {
    Map<NodeId, String> byNode = new HashMap<>();
    for (int i = 0; i < zones.length(); i++) {
      byNode.put(cluster.node(i).id, zones.substring(i, i + 1));
    }
    volume.reads = new ReadRouting(policy, byNode);
    volume.change(same -> same);
    cluster.pass(1);
  }

  private double read(int depth) {
    return volume.rate(
        2_000,
        depth,
        () -> volume.readAndVerify(cluster.rng.nextInt(EXTENTS * Blocks.EXTENT_BLOCKS), 1));
  }

  private List<Integer> nodesThatRead() {
    return IntStream.range(0, 3).filter(i -> cluster.node(i).disk.reads() > 0).boxed().toList();
  }

  @ParameterizedTest
  @EnumSource(names = {"HDD", "CLOUD"})
  void threeReplicasAddUp(DiskProfile disk) {
    start(disk, LinkProfile.GIGABIT, 3);
    route(Policy.NEAREST, "aaa");
    double one = read(32);
    assertThat(nodesThatRead()).containsExactly(0);
    route(Policy.ZONE, "aaa");
    assertThat(read(32) / one).isGreaterThan(2.5);
  }

  @ParameterizedTest
  @CsvSource({"HDD,GIGABIT,1", "NVME,TEN_GIGABIT,32", "CLOUD,ACROSS_REGIONS,32"})
  void readsStayLocalUnlessAnotherReplicaIsFaster(DiskProfile disk, LinkProfile link, int depth) {
    start(disk, link, 3);
    read(depth);
    assertThat(nodesThatRead()).containsExactly(0);
  }

  @Test
  void readsCrossZonesOnlyIfAsked() {
    start(DiskProfile.CLOUD, LinkProfile.GIGABIT, 3);
    route(Policy.ZONE, "aba");
    read(32);
    assertThat(nodesThatRead()).containsExactly(0, 2);
    route(Policy.ANY, "aba");
    read(32);
    assertThat(nodesThatRead()).containsExactly(0, 1, 2);
  }

  @Test
  void aNodeWithoutAReplicaReadsInItsZoneWhileItCan() {
    start(DiskProfile.CLOUD, LinkProfile.GIGABIT, 2);
    route(Policy.ZONE, "abb");
    volume.detach();
    volume.attach(cluster.node(2));
    read(32);
    assertThat(nodesThatRead()).containsExactly(1);
    cluster.node(1).kill();
    read(32);
    assertThat(nodesThatRead()).contains(0);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void readsLeaveAHungDisk(int node) {
    start(DiskProfile.CLOUD, LinkProfile.GIGABIT, 3);
    read(32);
    cluster.node(node).disk.hang(3_600 * LiveCluster.SECOND);
    long begun = cluster.events.now();
    read(32);
    assertThat(cluster.events.now() - begun).isLessThan(4 * LiveCluster.SECOND);
  }

  @ParameterizedTest
  @CsvSource({"aba,0", "abb,1"})
  void aRebuildReadsInItsZone(String zones, int source) {
    start(DiskProfile.CLOUD, LinkProfile.GIGABIT, 2);
    route(Policy.ZONE, zones);
    rebuild();
    assertThat(nodesThatRead()).containsExactly(source);
    volume.verify();
  }

  @Test
  void aRebuildGetsUnreadableBlocksFromAnotherZone() {
    start(DiskProfile.CLOUD, LinkProfile.GIGABIT, 2);
    route(Policy.ZONE, "abb");
    cluster.node(1).disk.failReads(2 << 20, 1 << 20);
    rebuild();
    assertThat(nodesThatRead()).contains(0, 1);
    cluster.node(1).disk.heal();
    volume.verify();
  }

  private void rebuild() {
    volume.addReplica(cluster.node(2));
    cluster.await("the rebuild", 30, () -> volume.isInSync(cluster.node(2)));
  }
}
