package io.ashlar.block;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sys.DirectMemory;
import io.ashlar.sys.HugePages;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AlignedPoolTest {
  private static long address(Payload payload) {
    return DirectMemory.addressOf(payload.view());
  }

  @Test
  void largeLeasesPreferHugePagesAndOverflowToOrdinaryMemory() {
    List<ByteBuffer> huge = HugePages.map(2);
    List<Long> addresses = huge.stream().map(DirectMemory::addressOf).toList();
    assertThat(addresses).hasSize(2).allMatch(address -> address % HugePages.BYTES == 0);
    AlignedPool pool = new AlignedPool(0, huge);

    Payload small = pool.lease(256 << 10);
    Payload oversize = pool.lease(HugePages.BYTES + 1);
    Payload first = pool.lease(1 << 20);
    Payload second = pool.lease(HugePages.BYTES);
    Payload overflow = pool.lease(1 << 20);
    assertThat(List.of(address(first), address(second))).isEqualTo(addresses);
    assertThat(addresses).doesNotContain(address(small), address(oversize), address(overflow));
    assertThat(second.view().put(HugePages.BYTES - 1, (byte) 1).remaining())
        .isEqualTo(HugePages.BYTES);

    List.of(small, oversize, second, first, overflow).forEach(Payload::release);
    assertThat(pool.outstanding()).isZero();
    assertThat(address(pool.lease(1 << 20))).isEqualTo(addresses.getFirst());
  }
}
