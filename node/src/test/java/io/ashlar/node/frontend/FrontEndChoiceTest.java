package io.ashlar.node.frontend;

import static io.ashlar.node.frontend.FrontEndKind.FUSE;
import static io.ashlar.node.frontend.FrontEndKind.NBD;
import static io.ashlar.node.frontend.FrontEndKind.UBLK;
import static io.ashlar.node.frontend.KernelSupport.FULL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.node.frontend.KernelSupport.Level;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class FrontEndChoiceTest {
  private static final KernelSupport MISSING = KernelSupport.unusable("no module");
  private static final KernelSupport FIXED = new KernelSupport(Level.NO_ONLINE_RESIZE, "no resize");
  private static final KernelSupport FRAIL = new KernelSupport(Level.NO_RESTART, "no restart");

  /** Fails if it probes beyond the given results for ublk, NBD and FUSE, or one that is null. */
  private static FrontEndChoice select(String flag, KernelSupport... support) {
    return FrontEndChoice.select(
        FrontEndKind.parseOverride(flag), kind -> support[List.of(UBLK, NBD, FUSE).indexOf(kind)]);
  }

  @Test
  void prefersTheFirstWithoutLimitations() {
    assertThat(select("auto", FULL)).isEqualTo(new FrontEndChoice(UBLK, true, ""));
    assertThat(select("auto", FIXED, FULL)).isEqualTo(new FrontEndChoice(NBD, true, ""));
    assertThat(select("auto", FIXED, MISSING, FULL)).isEqualTo(new FrontEndChoice(FUSE, true, ""));
  }

  @Test
  void warnsWhenNoneSurvivesARestart() {
    assertThat(select("auto", MISSING, MISSING, FRAIL))
        .isEqualTo(
            new FrontEndChoice(FUSE, true, "fuse: no restart; nbd: no module; ublk: no module"));
  }

  @Test
  void anOverrideNeverFallsBack() {
    assertThat(select("ublk", FIXED)).isEqualTo(new FrontEndChoice(UBLK, true, "ublk: no resize"));
    assertThat(select("nbd", null, MISSING))
        .isEqualTo(new FrontEndChoice(NBD, false, "nbd: no module"));
    assertThatThrownBy(() -> select("loop")).hasMessageContaining("auto, ublk, nbd or fuse");
  }

  @Test
  void kernelVersionsCompareNumerically() {
    Random random = new Random(1);
    for (int round = 0; round < 200; round++) {
      int major = 4 + random.nextInt(5);
      int minor = random.nextInt(20);
      String suffix = List.of("", "-rc1", ".0-28-amd64", ".9+deb13").get(random.nextInt(4));
      assertThat(KernelVersion.parse(major + "." + minor + suffix).isAtLeast(6, 9))
          .isEqualTo(major * 100 + minor >= 609);
    }
    assertThat(KernelVersion.parse("unknown").isAtLeast(1, 0)).isFalse();
  }
}
