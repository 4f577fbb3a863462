package io.ashlar.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockSeal;
import io.ashlar.block.Codec;
import io.ashlar.store.format.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class PackedListTest {
  private static final PackedList.Rows<Long> LONGS =
      new PackedList.Rows<>(64, (value, row) -> row.putLong(56, value), row -> row.getLong(56));

  @Test
  void behavesLikeAListAndLeavesItsCopiesAlone() {
    Random random = new Random(1);
    PackedList<Long> packed = new PackedList<>(LONGS);
    List<Long> plain = new ArrayList<>();
    long value = 0;
    for (int round = 0; round < 100; round++) {
      List<Long> copy = packed.copy();
      List<Long> before = List.copyOf(plain);
      for (int i = Math.min(plain.size(), random.nextInt(300)); i > 0; i--) {
        assertThat(packed.removeLast()).isEqualTo(plain.removeLast());
      }
      for (int i = random.nextInt(400); i > 0; i--) {
        value += random.nextBoolean() ? round : random.nextLong() >> random.nextInt(64);
        packed.add(value);
        plain.add(value);
      }
      assertThat(packed).isEqualTo(plain);
      assertThat(copy).isEqualTo(before);
    }
  }

  @Test
  void sequentialLogEntriesTakeAFewBytes() {
    PackedList<LogEntry> entries = LogEntry.newList();
    for (int i = 0; i < 10_000; i++) {
      entries.add(LogEntry.data(1, i, 7 + i, 99, BlockSeal.compressed(Codec.LZ4, 26)));
    }
    assertThat(entries.heapBytes()).isLessThan(50_000);
  }
}
