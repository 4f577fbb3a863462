package io.ashlar.node.frontend.nbd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.node.frontend.KernelSupport;
import io.ashlar.node.frontend.KernelVersion;
import org.junit.jupiter.api.Test;

final class NbdSupportTest {
  @Test
  void aBackportedDriverCountsWhateverTheVersion() {
    KernelVersion old = new KernelVersion(4, 18);
    assertThat(new NbdSupport(old, true, true).support()).isEqualTo(KernelSupport.FULL);
    assertThat(new NbdSupport(old, true, false).support().problem()).contains("close_range");
    assertThat(new NbdSupport(old, false, true).support().problem()).contains("Linux 5.10");
  }

  @Test
  void theDriverThatDeadlocksIsAvoided() {
    assertThat(new NbdSupport(new KernelVersion(5, 13), false, true).support().level())
        .isEqualTo(KernelSupport.Level.UNUSABLE);
  }

  @Test
  void aDriverThatStoresNoBackendIsUsable() {
    NbdSupport support = new NbdSupport(new KernelVersion(5, 10), false, true);
    assertThat(support.support()).isEqualTo(KernelSupport.FULL);
  }
}
