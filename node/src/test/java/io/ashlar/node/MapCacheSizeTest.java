package io.ashlar.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MapCacheSizeTest {
  private static final long MIB = 1 << 20;

  @ParameterizedTest
  @CsvSource({
    "1024, 1000000, 256, 64",
    "4096, 1000000, 256, 256",
    "262144, 1000000, 256, 512",
    "262144, 1000000, 2048, 4096",
    "262144, 1000000, 8192, 16384",
    "262144, 1024, 256, 128",
    "262144, 512, 256, 64"
  })
  void autoFitsTheMachineTheLimitAndTheHeap(long machine, long limit, long heap, long cache) {
    var memory = new MapCacheSize.Memory(machine * MIB, limit * MIB, heap * MIB);
    assertThat(MapCacheSize.parse("auto", memory)).isEqualTo(cache * MIB);
  }

  @Test
  void aLargeCacheNeedsALargeHeap() {
    var small = new MapCacheSize.Memory(0, Long.MAX_VALUE, 64 * MIB);
    assertThat(MapCacheSize.parse("512M", small)).isEqualTo(512 * MIB);
    assertThatThrownBy(() -> MapCacheSize.parse("2G", small)).hasMessageContaining("heap");
    var large = new MapCacheSize.Memory(0, Long.MAX_VALUE, 1024 * MIB);
    assertThat(MapCacheSize.parse("2G", large)).isEqualTo(2048 * MIB);
  }

  @Test
  void theMachinesMemoryIsRead() {
    assertThat(MapCacheSize.Memory.ofThisProcess().machineBytes()).isGreaterThan(256 * MIB);
  }
}
