package io.ashlar.node.frontend.nbd;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.AlignedPool;
import io.ashlar.net.DataLoop;
import io.ashlar.node.frontend.queue.RequestBudget;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class KernelSocketsTest {
  @Test
  void aSocketThatTheKernelDropsEndsItsSessionAndLink() throws Exception {
    try (DataLoop loop = new DataLoop("test")) {
      AlignedPool pool = new AlignedPool(0);
      MemoryDevice device = new MemoryDevice(loop, pool, 4096);
      new KernelSockets(loop, pool, new RequestBudget())
          .open(device, descriptor -> {})
          .ended()
          .get(30, TimeUnit.SECONDS);
      assertThat(device.ended).containsExactly(1L);
    }
  }
}
