package io.ashlar.node.attach;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.node.attach.KernelStall.Activity;
import io.ashlar.node.frontend.queue.KernelQueue;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class KernelStallTest {
  private static final KernelQueue STUCK = new KernelQueue(true, 0);

  private final KernelStall device = new KernelStall();
  private final List<Integer> stalledAt = new ArrayList<>();
  private final List<Integer> renewedAt = new ArrayList<>();
  private int second;

  private void run(int seconds, KernelQueue queue, Activity volume) {
    for (int i = 0; i < seconds; i++) {
      second++;
      if (device.sample(queue)) {
        stalledAt.add(second);
      }
      if (device.needsRenewal(volume)) {
        renewedAt.add(second);
      }
    }
  }

  @Test
  void requestsThatTheVolumeLacksAreRenewedAndRetriedRarely() {
    run(60, STUCK, Activity.IDLE);
    assertThat(stalledAt).startsWith(15).endsWith(60);
    assertThat(renewedAt).containsExactly(15, 35);
  }

  @Test
  void aStallOfTheVolumeIsReportedButNotRenewedEvenAsItEnds() {
    run(60, STUCK, Activity.BUSY);
    run(2, STUCK, Activity.IDLE);
    run(60, new KernelQueue(false, 1), Activity.IDLE);
    assertThat(stalledAt).startsWith(15).endsWith(62);
    assertThat(renewedAt).isEmpty();
  }

  @Test
  void aRateLimitExcusesOnlyTheTimeForWhichItHoldsRequests() {
    run(60, STUCK, Activity.DELAYING);
    run(15, STUCK, Activity.IDLE);
    assertThat(stalledAt).containsExactly(75);
  }

  @Test
  void aBusyDeviceThatCompletesRequestsIsNotStalled() {
    for (int completed = 1; completed < 10; completed++) {
      run(14, new KernelQueue(true, completed), Activity.IDLE);
    }
    assertThat(stalledAt).isEmpty();
    assertThat(renewedAt).isEmpty();
  }
}
