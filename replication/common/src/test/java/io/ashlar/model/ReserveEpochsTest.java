package io.ashlar.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ReserveEpochsTest {
  @Test
  void versionsRoundTripAndKeepTheirOrder() {
    Random random = new Random(1);
    List<Integer> epochs =
        List.of(
            1,
            Version.RESERVE_EPOCH - 2,
            Version.RESERVE_EPOCH - 1,
            Version.RESERVE_EPOCH,
            Version.RESERVE_EPOCH + 1,
            Version.EPOCH_MAX - 1);
    long before = Version.NONE;
    for (int epoch : epochs) {
      long end = 2 * Version.sequenceMax(epoch) - 1;
      for (long sequence : List.of(0L, random.nextLong(1, end), end)) {
        long version = Version.of(epoch, sequence);
        assertThat(version).isGreaterThan(before).isLessThan(Long.MAX_VALUE);
        assertThat(Version.text(version)).isEqualTo(epoch + "." + sequence);
        before = version;
      }
    }
  }

  @Test
  void theVersionsOfEarlierReleasesKeepTheirMeaning() {
    long last = (8_388_607L << 40) + Version.SEQUENCE_MAX - 1;
    assertThat(Version.text(last)).isEqualTo("8388607." + (Version.SEQUENCE_MAX - 1));
    assertThat(Version.of(Version.RESERVE_EPOCH, 0)).isEqualTo(last + 1);
  }
}
