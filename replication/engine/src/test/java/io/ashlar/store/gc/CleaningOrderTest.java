package io.ashlar.store.gc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.store.format.LogEntry;
import io.ashlar.store.segment.PlacedEntry;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class CleaningOrderTest {
  private static List<PlacedEntry> log(long... blocks) {
    return LongStream.of(blocks).mapToObj(block -> entry(1, block)).toList();
  }

  private static PlacedEntry entry(int replica, long block) {
    return new PlacedEntry(LogEntry.data(replica, block, 1, 0, null), 0, 0, 0);
  }

  @Test
  void interleavedStreamsAreSeparated() {
    assertThat(CleaningOrder.of(log(70, 0, 71, 1, 72, 2))).isEqualTo(log(0, 1, 2, 70, 71, 72));
  }

  @Test
  void scatteredBlocksStayInLogOrder() {
    assertThat(CleaningOrder.of(log(70, 0, 33, 1, 90))).isEqualTo(log(70, 0, 33, 1, 90));
  }

  @Test
  void interleavedReplicasAreSeparated() {
    assertThat(CleaningOrder.of(List.of(entry(2, 0), entry(1, 0), entry(2, 1), entry(1, 1))))
        .containsExactly(entry(1, 0), entry(1, 1), entry(2, 0), entry(2, 1));
  }
}
