package io.ashlar.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The {@link AgedData} workloads, and the rules of reading in disk order. */
final class AgedDataTest {
  private static Liveness liveness(DiskProfile disk) {
    return new Liveness(new SimRng(1), disk, LinkProfile.GIGABIT);
  }

  private final Liveness cloud = liveness(DiskProfile.CLOUD);
  private final AgedData aged = new AgedData(cloud);

  @Test
  void aRebuildReadsInDiskOrder() {
    assertThatCode(() -> aged.rebuild(2)).doesNotThrowAnyException();
  }

  @Test
  void aCatchUpReadsItsChangesTogether() {
    assertThatCode(aged::catchUp).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @EnumSource(names = {"HDD", "CLOUD"})
  void otherVolumesAreReadAcrossOnlyWhereThatIsCheaper(DiskProfile disk) {
    assertThatCode(() -> new AgedData(liveness(disk)).interleavedRebuild(8))
        .doesNotThrowAnyException();
  }

  @Test
  void flatteningReadsInDiskOrder() {
    assertThatCode(aged::flatten).doesNotThrowAnyException();
  }

  @Test
  void aRollbackReadsInDiskOrder() {
    assertThatCode(() -> aged.rollBack(2)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRollbackThatIsKilledEveryTenthOfTheWayResumes(boolean scattered) {
    assertThatCode(() -> aged.rollbackKilledOften(6_144, scattered)).doesNotThrowAnyException();
  }

  @Test
  void aRollbackIsExactWhateverBecomesOfItsPlans() {
    for (int i = 0; i < 12; i++) {
      assertThatCode(aged::interruptedRollback).doesNotThrowAnyException();
    }
  }

  @Test
  void aRebuildSurvivesEveryInterruption() {
    assertThat(Liveness.Interruption.values())
        .allSatisfy(
            each -> assertThatCode(() -> aged.interruptedRebuild(each)).doesNotThrowAnyException());
  }

  @Test
  void withoutHeapForAPlanARebuildGoesInAddressOrder() {
    LiveCluster cluster = cloud.cluster(0);
    LiveVolume volume = cluster.volume(1);
    aged.age(List.of(volume), 256, 256);
    cluster.node(2).planBytesMax = 0;

    AgedData.rebuild(cluster, volume);

    assertThat(cluster.extentsDescribed).isEqualTo(8);
  }

  @Test
  void aSlowDiskIsReadAcrossBatchHeaders() {
    assertThatCode(new AgedData(liveness(DiskProfile.HDD))::scanOfSmallBatches)
        .doesNotThrowAnyException();
  }

  @Test
  void idleTimeUndoesAgeingAlsoAfterARestart() {
    assertThatCode(aged::idleTime).doesNotThrowAnyException();
  }
}
