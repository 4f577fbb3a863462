package io.ashlar.sys;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class NetlinkAttributesTest {
  @Test
  void encodesPaddingAndNesting() {
    byte[] encoded =
        new NetlinkAttributes()
            .string(10, "ab")
            .nested(7, new NetlinkAttributes().u32(1, 5))
            .bytes();
    assertThat(HexFormat.of().formatHex(encoded))
        .isEqualTo("07000a00616200000c0007800800010005000000");
  }

  @Test
  void findsCompleteAttributesAndToleratesCorruptOnes() {
    Random random = new Random(1);
    for (int round = 0; round < 1000; round++) {
      long value = random.nextLong();
      byte[] encoded =
          new NetlinkAttributes().string(1, "x".repeat(random.nextInt(20))).u64(2, value).bytes();
      assertThat(NetlinkAttributes.find(encoded, 2).map(ByteBuffer::getLong)).contains(value);
      assertThat(NetlinkAttributes.find(Arrays.copyOf(encoded, random.nextInt(encoded.length)), 2))
          .isEmpty();
      encoded[0] = (byte) random.nextInt();
      assertThat(NetlinkAttributes.find(encoded, 1).map(ByteBuffer::remaining).orElse(0))
          .isLessThan(encoded.length);
    }
  }
}
