package io.ashlar.controller.volume.expand;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.controller.platform.FileSystemUse;
import io.ashlar.model.Blocks;
import io.ashlar.model.ParameterType;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ExpandRuleTest {
  private static final long GIB = 1L << 30;

  private static ExpandRule rule(String threshold, String step) {
    return ExpandRule.of(
            Map.of("ashlar.io/auto-expand", threshold, "ashlar.io/auto-expand-step", step))
        .orElseThrow();
  }

  private static FileSystemUse full(int percent) {
    return new FileSystemUse(percent, 100 - percent, 0, 0);
  }

  @Test
  void aClaimGrowsByWholeSteps() {
    assertThat(rule("80", "25%").wantedBytes(4 * GIB, full(80))).isEqualTo(5 * GIB);
    assertThat(rule("80", "25%").wantedBytes(10 * GIB, full(81))).isEqualTo(13 * GIB);
    assertThat(rule("80", "1Gi").wantedBytes(100 * GIB, full(90))).isEqualTo(113 * GIB);
  }

  @Test
  void inodesCountToo() {
    assertThat(rule("80", "25%").isDue(new FileSystemUse(1, 99, 80, 20))).isTrue();
    assertThat(rule("80", "25%").isDue(new FileSystemUse(79, 21, 0, 0))).isFalse();
  }

  @Test
  void everyValidRuleEndsBelowItsThreshold() {
    Random random = new Random(1);
    for (int i = 0; i < 2000; i++) {
      int threshold = random.nextInt(10, 100);
      String spelt =
          random.nextBoolean()
              ? random.nextInt(1, 1000) + " Pct"
              : random.nextLong(1 << 20, 100 * GIB) + "";
      String step = ParameterType.STEP.canonical(spelt).orElseThrow();
      assertThat(ParameterType.STEP.canonical(step)).contains(step);
      long size = random.nextLong(16 << 20, Blocks.VOLUME_BYTES_MAX);
      FileSystemUse use = full(random.nextInt(threshold, 101));
      long wanted = rule("" + threshold, step).wantedBytes(size, use);
      assertThat(wanted % (1 << 20)).isZero();
      assertThat(use.percent() * size / wanted).as("%s of %s", step, size).isLessThan(threshold);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "THRESHOLD,true,80",
    "THRESHOLD,off,false",
    "THRESHOLD,85%,85",
    "THRESHOLD,85,85",
    "THRESHOLD,100,",
    "THRESHOLD,0.8,",
    "THRESHOLD,5,",
    "STEP,20percent,20%",
    "STEP,10 GiB,10Gi",
    "STEP,1.5G,1536Mi",
    "STEP,20,",
    "STEP,0%,",
    "STEP,0,",
    "STEP,-1Gi,",
    "SIZE,unlimited,0",
    "SIZE,2t,2Ti",
    "SIZE,500,",
    "SIZE,50%,",
    "SIZE,999P,"
  })
  void spellings(ParameterType type, String given, String stored) {
    assertThat(type.canonical(given)).isEqualTo(Optional.ofNullable(stored));
  }
}
