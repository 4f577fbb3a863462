package io.ashlar.node.frontend.nbd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.node.frontend.KernelSupport;
import io.ashlar.node.frontend.KernelVersion;
import org.junit.jupiter.api.Test;

final class NbdSupportTest {
  @Test
  void aBackportedDriverCountsWhateverTheVersion() {
    KernelVersion old = new KernelVersion(4, 18);
    assertThat(new NbdSupport(old, true, true).at(2)).isEqualTo(KernelSupport.FULL);
    assertThat(new NbdSupport(old, true, false).at(5).problem()).contains("close_range");
    assertThat(new NbdSupport(old, false, true).at(5).problem()).contains("Linux 5.10");
  }

  @Test
  void theDriverThatDeadlocksIsAvoided() {
    assertThat(new NbdSupport(new KernelVersion(5, 13), false, true).at(5).level())
        .isEqualTo(KernelSupport.Level.UNUSABLE);
  }

  @Test
  void recordedDevicesWaitUntilARollbackIsImpossible() {
    NbdSupport support = new NbdSupport(new KernelVersion(5, 10), false, true);
    assertThat(support.at(4).level()).isEqualTo(KernelSupport.Level.UNUSABLE);
    assertThat(support.at(5)).isEqualTo(KernelSupport.FULL);
  }
}
