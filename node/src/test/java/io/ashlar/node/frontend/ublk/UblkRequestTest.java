package io.ashlar.node.frontend.ublk;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockRequest.Kind;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class UblkRequestTest {
  @Test
  void readsDescriptors() {
    Map<Integer, Kind> kinds = Map.of(1, Kind.WRITE, 3, Kind.TRIM, 5, Kind.ZERO);
    Random random = new Random(1);
    ByteBuffer descriptors = ByteBuffer.allocate(128 * 24).order(ByteOrder.nativeOrder());
    for (int round = 0; round < 500; round++) {
      int tag = random.nextInt(128);
      int operation = 1 + 2 * random.nextInt(4);
      int flags = random.nextInt() << 8;
      long sectors = random.nextLong(1L << 32);
      long first = random.nextLong(1L << 50);
      descriptors.position(tag * 24).putInt(operation | flags).putInt((int) sectors).putLong(first);
      assertThat(UblkRequest.read(descriptors, tag))
          .isEqualTo(
              Optional.ofNullable(kinds.get(operation))
                  .map(kind ->
                      new UblkRequest(
                          tag, kind, first * 512, sectors * 512, (flags & 0x2000) != 0)));
    }
  }
}
