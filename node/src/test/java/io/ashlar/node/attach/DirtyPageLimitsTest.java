package io.ashlar.node.attach;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.VolumeId;
import io.ashlar.node.mount.PageCache.DirtyLimit;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DirtyPageLimitsTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 12, 128})
  void volumesThatCannotWriteShareAFifthOfTheAllowance(int count) {
    VolumeId healthy = new VolumeId("healthy");
    VolumeId limited = new VolumeId("limited");
    Map<VolumeId, Writeback> volumes =
        new HashMap<>(Map.of(healthy, Writeback.FLOWING, limited, Writeback.RATE_LIMITED));
    for (int i = 0; i < count; i++) {
      volumes.put(new VolumeId("v" + i), i % 2 == 0 ? Writeback.STOPPED : Writeback.POOL_FILLING);
    }

    Map<VolumeId, DirtyLimit> limits = DirtyPageLimits.of(volumes);

    assertThat(limits.remove(healthy).strict()).isFalse();
    assertThat(limits.remove(limited)).isEqualTo(new DirtyLimit(100_000, true));
    assertThat(limits.values()).allMatch(it -> it.strict() && it.ppm() > 0);
    assertThat(limits.values().stream().mapToInt(DirtyLimit::ppm).sum())
        .isBetween(100_000, 200_000);
  }
}
