package io.ashlar.store.map;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class ColumnCodecTest {
  private static ByteBuffer bytes(int count) {
    return ByteBuffer.allocate(count).order(ByteOrder.LITTLE_ENDIAN);
  }

  @Test
  void everyColumnComesBack() {
    for (int seed = 0; seed < 3000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      int width = random.nextBoolean() ? 4 : 8;
      var column = new ColumnCodec.Column(0, width, width, 32 << random.nextInt(4), seed % 7 == 0);
      ByteBuffer slot = bytes(column.rows() * width);
      long base = random.nextBoolean() ? random.nextLong() : -random.nextInt(3);
      int shift = random.nextInt(64);
      long value = 0;
      for (int row = 0; row < column.rows(); row++) {
        value =
            switch (random.nextInt(1 + seed % 5)) {
              case 0 -> 0;
              case 1 -> value;
              case 2 -> value + 1;
              default -> base + (random.nextLong() >>> shift);
            };
        column.set(slot, 0, row, value);
      }
      ByteBuffer packed = bytes(2 * slot.capacity());
      byte[] garbage = new byte[slot.capacity()];
      random.nextBytes(garbage);
      ByteBuffer restored = bytes(garbage.length).put(0, garbage);
      int end = ColumnCodec.pack(column, slot, 0, packed, 3);
      assertThat(ColumnCodec.unpack(column, packed, 3, restored, 0))
          .as("seed %s", seed)
          .isEqualTo(end);
      assertThat(restored).as("seed %s", seed).isEqualTo(slot);
    }
  }
}
