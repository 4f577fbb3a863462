package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import org.junit.jupiter.api.Test;

/** What a damaged node told of is lost; the segments in which that lay are not. */
final class LostSpaceTest {
  private static final int SEGMENTS = 60;
  private static final int EXTENT_BLOCKS = 64;

  private final StoreFixture fixture = new StoreFixture(1, SEGMENTS).format().open();
  private long version = 10;

  private void write(ReplicaStore replica, long block) {
    assertThat(fixture.write(replica, block, ++version)).isEqualTo(Result.OK);
  }

  /** One leaf is damaged, of which the blocks lie far apart. */
  @Test
  void lostBlocksDoNotKeepTheirSegments() {
    ReplicaStore scattered = fixture.create("v");
    ReplicaStore other = fixture.create("w");
    for (int i = 0; i < EXTENT_BLOCKS; i++) {
      write(scattered, i);
      for (int j = 0; j < 15; j++) {
        write(other, 1000 + i * 15 + j);
      }
    }
    fixture.store.checkpoint();
    fixture.settle();
    for (int i = 0; i < 40; i++) { // its leaf leaves the memory
      fixture.read(other, 1000 + i * 64, 1);
    }
    long leaf = StoreProbe.leafOffset(scattered, 0).orElseThrow();
    fixture.reopen();
    fixture.medium.flipBit(leaf + 40, 0);
    fixture.read(fixture.replica("v"), 0, 1);
    assertThat(fixture.store.counters().lostNodes()).isEqualTo(1);
    fixture.delete("w");
    fixture.delete("v");
    ReplicaStore next = fixture.create("x");
    int most = (int) (fixture.store.space().freeBytes() >> 12) * 9 / 10;
    for (int i = 0; i < most; i++) {
      write(next, i);
    }
  }
}
