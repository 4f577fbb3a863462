package io.ashlar.sim;

import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NeighboursTest {
  private static Neighbours on(DiskProfile disk, LinkProfile link) {
    return new Neighbours(new Liveness(new SimRng(1), disk, link));
  }

  @ParameterizedTest
  @CsvSource({
    "CLOUD, TEN_GIGABIT, LARGE_WRITES, 3, false",
    "NVME, GIGABIT, LARGE_WRITES, 1, true",
    "CONSUMER_SSD, GIGABIT, LARGE_READS, 2, false",
    "CLOUD, TEN_GIGABIT, RANDOM_READS, 2, true"
  })
  void aLightVolumeIsServedFirst(
      DiskProfile disk, LinkProfile link, Neighbours.Load load, int neighbours, boolean sameNode) {
    assertThatCode(() -> on(disk, link).lightVolumeIsServedFirst(load, neighbours, sameNode))
        .doesNotThrowAnyException();
  }

  private static Neighbours neighbours() {
    return new Neighbours(
        new Liveness(new SimRng(1), DiskProfile.CONSUMER_SSD, LinkProfile.TEN_GIGABIT));
  }

  @Test
  void loadAloneEvictsNoReplica() {
    assertThatCode(neighbours()::loadEvictsNoReplica).doesNotThrowAnyException();
  }

  @Test
  void aNeighbourDoesNotExcuseASlowLink() {
    assertThatCode(
            () -> neighbours().slowReplicaIsEvicted(node -> node.linkDelayNanos = 150_000_000))
        .doesNotThrowAnyException();
  }

  @Test
  void aNeighbourDoesNotExcuseASlowDisk() {
    assertThatCode(
            () -> neighbours().slowReplicaIsEvicted(node -> node.disk.delaySyncs(180_000_000)))
        .doesNotThrowAnyException();
  }
}
