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

  @Test
  void loadAloneEvictsNoReplica() {
    assertThatCode(on(DiskProfile.CONSUMER_SSD, LinkProfile.TEN_GIGABIT)::loadEvictsNoReplica)
        .doesNotThrowAnyException();
  }
}
