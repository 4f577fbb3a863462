package io.ashlar.node.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class Ext4SuperblockTest {
  @Test
  void arbitraryFieldsAreRefusedOrGiveConsistentDecisions() {
    Random random = new Random(1);
    int accepted = 0;
    for (int i = 0; i < 2000; i++) {
      byte[] content = new byte[Ext4Superblock.BYTES];
      for (int changes = 0; changes < 200; changes++) {
        content[random.nextInt(content.length)] = (byte) random.nextInt(i % 2 == 0 ? 4 : 256);
      }
      content[0x38] = 0x53;
      content[0x39] = (byte) 0xef;
      long size = random.nextLong(1L << 50);
      try {
        Ext4Superblock superblock = new Ext4Superblock(content);
        assertThat(superblock.isClean() && superblock.showsInterruptedResize(size)).isFalse();
        assertThat(superblock.canGrowTo(size) && !superblock.canGrowTo(1L << 62)).isFalse();
        accepted++;
      } catch (IOException refused) {
        assertThat(refused).hasMessageContaining("superblock is invalid");
      }
    }
    assertThat(accepted).isBetween(100, 1900);
  }

  @Test
  void aShortReadIsRefused() {
    assertThatThrownBy(() -> new Ext4Superblock(new byte[10])).isInstanceOf(IOException.class);
  }
}
