package io.ashlar.store.gc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.store.format.LogEntry;
import io.ashlar.store.segment.PlacedEntry;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class CleaningOrderTest {
  private static List<PlacedEntry> log(long... blocks) {
    return LongStream.of(blocks)
        .mapToObj(block -> new PlacedEntry(LogEntry.data(1, block, 1, 0, null), 0, 0, 0))
        .toList();
  }

  @Test
  void interleavedStreamsAreSeparated() {
    assertThat(CleaningOrder.of(log(70, 0, 71, 1, 72, 2))).isEqualTo(log(0, 1, 2, 70, 71, 72));
  }

  @Test
  void scatteredBlocksStayInLogOrder() {
    assertThat(CleaningOrder.of(log(70, 0, 33, 1, 90))).isEqualTo(log(70, 0, 33, 1, 90));
  }
}
