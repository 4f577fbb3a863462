package io.ashlar.store.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.ashlar.budget.NodeBudget;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.NodeStore;
import io.ashlar.store.map.Place;
import org.junit.jupiter.api.Test;

/** Replay of entries from the foreground and garbage collection streams. */
final class ReplicaContentTest {
  /** A move can be logged while an overwrite of its block, with a lower LSN, is still in flight. */
  @Test
  void aMoveThatFollowsAnOverwriteInTheLogIsIgnored() {
    ReplicaContent content =
        new ReplicaContent(1, new MapCache(mock(NodeStore.class), 1, NodeBudget.NONE));
    LogEntry old = LogEntry.data(1, 5, 10, 0, null);
    content.replay(old, Place.of(300, 0));
    content.replay(LogEntry.data(1, 5, 20, 0, null), Place.of(400, 0));
    content.replay(old.moved(0), Place.of(500, 0));

    assertThat(content.map().version(5)).isEqualTo(20);
    assertThat(content.map().place(5)).isEqualTo(Place.of(400, 0));
  }
}
