package io.ashlar.sanity.soak;

import static io.ashlar.sanity.soak.FlushedBlocks.BLOCK_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class FlushedBlocksTest {
  private final FlushedBlocks model = new FlushedBlocks(2);

  private byte[] writeAndFlush() {
    FlushedBlocks.Write write = model.begin(0, 2);
    model.flushed(write);
    return write.data();
  }

  @Test
  void anUnflushedWriteMayBeReadOrLost() {
    byte[] flushed = writeAndFlush();
    byte[] unflushed = model.begin(0, 2).data();

    assertThat(model.check(flushed)).isZero();
    assertThat(model.check(unflushed)).isZero();
  }

  @Test
  void olderDataPassesOnlyBetweenADeclaredLossAndTheRecovery() {
    byte[] older = writeAndFlush();
    writeAndFlush();
    assertThatThrownBy(() -> model.check(older)).hasMessageContaining("write 2 was flushed");

    model.declareLoss();
    assertThat(model.check(older)).isEqualTo(2);

    model.settle(older);
    assertThat(model.check(older)).isZero();
    assertThatThrownBy(() -> model.check(new byte[2 * BLOCK_BYTES]))
        .hasMessageContaining("write 1 was flushed");
  }

  @Test
  void noLossExcusesAMisplacedBlock() {
    byte[] shifted = Arrays.copyOfRange(writeAndFlush(), BLOCK_BYTES, 3 * BLOCK_BYTES);
    model.declareLoss();

    assertThatThrownBy(() -> model.check(shifted)).hasMessageContaining("never written");
  }
}
