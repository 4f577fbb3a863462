package io.ashlar.store.engine;

import static io.ashlar.store.ReplicaStore.Result.OK;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockKind;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store takes over space that was appended to its disk. */
final class DiskGrowthTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFullDiskGainsTheCapacityOfANewDiskOfItsSize(boolean restart) {
    StoreFixture large = new StoreFixture(1, 40).format().open();
    StoreFixture fixture = new StoreFixture(1, 16).format();
    fixture.medium = fixture.medium.enlarged(large.medium.sizeBytes());
    fixture.open().create("v");
    int before = fill(fixture, 0);

    fixture.settle();
    fixture.store.grow(() -> {});
    fixture.settle();
    if (restart) {
      fixture.losePower();
      fixture.open();
    }
    assertThat(fixture.store.space().totalBytes()).isEqualTo(large.store.space().totalBytes());
    int after = fill(fixture, before);
    assertThat(after).isGreaterThan(3 * before);

    fixture.crash();
    fixture.open();
    assertThat(fixture.read(fixture.replica("v"), 0, after).kinds()).containsOnly(BlockKind.DATA);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 3, 4})
  void growthSurvivesPowerLoss(long seed) {
    CrashWorkload.crashWhileGrowing(seed, 3);
  }

  private static int fill(StoreFixture fixture, int first) {
    int block = first;
    while (fixture.write(fixture.replica("v"), block, block + 1) == OK) {
      block++;
    }
    return block;
  }
}
