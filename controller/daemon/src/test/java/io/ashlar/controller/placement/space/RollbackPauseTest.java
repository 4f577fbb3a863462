package io.ashlar.controller.placement.space;

import static io.ashlar.controller.placement.space.SpaceBench.GIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.cluster.RollbackSpace;
import io.ashlar.controller.state.RollbackJob;
import io.ashlar.controller.state.TestVolumeSpecs;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSpec;
import io.ashlar.model.Compression;
import java.nio.file.Path;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A rollback that holds 40 GiB pauses rather than take the last of a pool. */
final class RollbackPauseTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "NONE, 50, 60, true",
    "NONE, 50, 0, false",
    "NONE, 40, 60, false",
    "LZ4, 30, 60, true",
    "LZ4, 30, 0, false",
    "LZ4, 0, 60, false"
  })
  void pausesInAFullPoolWhileItMayGrow(
      Compression codec, long admittedGib, long othersGib, boolean pauses) {
    try (SpaceBench bench = new SpaceBench(folder, 1)) {
      VolumeSpec old = bench.create("v", 40, 1).spec();
      VolumeSpec spec =
          TestVolumeSpecs.of(
              "v",
              old.sizeBytes(),
              0,
              old.failureMode(),
              codec,
              new TreeMap<>(),
              new TreeMap<>(),
              old.uses());
      VolumeRecord volume =
          bench.change("v", it -> RollbackJob.begun(it.withSpec(spec), admittedGib * GIB));
      bench.disk(1).otherBytes = othersGib * GIB;
      bench.report();

      Ledger ledger = bench.cluster().space().view().ledger();
      assertThat(RollbackSpace.pauseReason(ledger, volume).isPresent()).isEqualTo(pauses);
    }
  }
}
