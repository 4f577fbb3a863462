package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.block.BlockSeal;
import io.ashlar.block.Codec;
import io.ashlar.block.Payload;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.format.Format;
import io.ashlar.store.segment.Segments;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Segments full of blocks that were made small cannot be read any more. */
final class DamagedSmallBlocksTest {
  private static final int SEGMENTS = 60;
  private static final int BLOCK_BYTES = 100;
  private static final int TOGETHER = 64;
  private static final int SUMMARY_PAGES_MAX = 16;

  private final StoreFixture fixture = new StoreFixture(1, SEGMENTS).format().open();
  private long version = 10;

  /** Collection moves them as damaged, and has to gain something by that. */
  @Test
  void theyTakeNoMoreRoomWhenTheyAreMoved() {
    ReplicaStore small = fixture.create("v");
    long blocks = 0;
    while (fixture.store.space().freeBytes() > 300 * 4096L) {
      writeSmall(small, blocks);
      blocks += TOGETHER;
    }
    for (long block = 0; block < blocks; block += TOGETHER) { // so that collection is worth it
      fixture.trim(small, block, TOGETHER / 4, ++version);
    }
    fixture.sync(small);
    breakSegments(6);
    ReplicaStore other = fixture.create("w");
    for (int i = 0; i < 600; i++) {
      assertThat(fixture.write(other, i % TOGETHER, ++version)).isEqualTo(Result.OK);
      if (i > 300) {
        fixture.settle(); // what cannot be read is tried again for seconds
      }
    }
  }

  private void writeSmall(ReplicaStore replica, long block) {
    assertThat(replica.reserve(TOGETHER)).isTrue();
    StoreFixture.Waiter waiter = fixture.new Waiter();
    replica.applyIfNewer(smallBlocks(block), true, waiter);
    assertThat(waiter.await()).isEqualTo(Result.OK);
  }

  private BlockRun smallBlocks(long block) {
    BlockKind[] kinds = new BlockKind[TOGETHER];
    BlockSeal[] seals = new BlockSeal[TOGETHER];
    long[] versions = new long[TOGETHER];
    int[] crcs = new int[TOGETHER];
    Arrays.fill(kinds, BlockKind.DATA);
    Arrays.fill(seals, BlockSeal.compressed(Codec.LZ4, BLOCK_BYTES));
    Payload payload = fixture.pool.lease(TOGETHER * BLOCK_BYTES);
    for (int i = 0; i < TOGETHER; i++) {
      byte[] bytes = new byte[BLOCK_BYTES];
      versions[i] = ++version;
      bytes[0] = (byte) version;
      crcs[i] = StoreFixture.crc(bytes);
      payload.view().put(i * BLOCK_BYTES, bytes);
    }
    return new BlockRun(block, kinds, versions, crcs, seals, payload);
  }

  /** All but their summaries. */
  private void breakSegments(int count) {
    Segments segments = fixture.store.segments();
    int broken = 0;
    for (int i = 0; i < SEGMENTS && broken < count; i++) {
      if (segments.state(i) == Segments.State.CLOSED && segments.liveUnits(i) > 3000) {
        broken++;
        int pages = segments.segmentPages() - SUMMARY_PAGES_MAX;
        fixture.disk.badSectors(segments.offsetBytes(i, 0), (long) pages * Format.PAGE_BYTES);
      }
    }
    assertThat(broken).isEqualTo(count);
  }
}
