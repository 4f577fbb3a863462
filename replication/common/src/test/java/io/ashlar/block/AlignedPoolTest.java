package io.ashlar.block;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sys.DirectMemory;
import io.ashlar.sys.HugePages;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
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

    Payload small = pool.lease(64 << 10);
    Payload oversize = pool.lease(HugePages.BYTES + 1);
    Payload first = pool.lease((1 << 20) + 1);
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

  @Test
  void leasesShareAHugePage() {
    List<ByteBuffer> huge = HugePages.map(2);
    long page = DirectMemory.addressOf(huge.getFirst());
    AlignedPool pool = new AlignedPool(0, huge);
    for (int i = 0; i < 4; i++) {
      assertThat(address(pool.lease(512 << 10))).isEqualTo(page + i * (512L << 10));
    }
  }

  @Test
  void noTwoLeasesOverlap() {
    SplittableRandom random = new SplittableRandom(1);
    AlignedPool pool = new AlignedPool(1 << 20, HugePages.map(3));
    TreeMap<Long, Payload> live = new TreeMap<>();
    for (int step = 0; step < 2_000; step++) {
      if (live.size() > random.nextInt(16)) {
        live.remove(List.copyOf(live.keySet()).get(random.nextInt(live.size()))).release();
        continue;
      }
      Payload leased = pool.lease(1 + random.nextInt(HugePages.BYTES >> random.nextInt(5)));
      assertThat(address(leased) % 4096).isZero();
      assertThat(live.put(address(leased), leased)).isNull();
      long end = 0;
      for (Payload payload : live.values()) {
        assertThat(address(payload)).isGreaterThanOrEqualTo(end);
        end = address(payload) + payload.lengthBytes();
      }
    }
    assertThat(pool.outstanding()).isEqualTo(live.size());
  }
}
