package io.ashlar.store.engine;

import static io.ashlar.store.ReplicaStore.Result.OK;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.format.Format;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Garbage collection lists a segment from its batch headers when the summary is unusable. */
final class CorruptSummaryTest {
  private static final int BLOCKS = 150;

  private final StoreFixture fixture = new StoreFixture(1, 16).format().open();
  private final ReplicaStore replica = fixture.create("v");
  private final long[] versions = new long[BLOCKS];
  private long version;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theSegmentIsCollected(boolean unreadable) {
    fixture.sealing = unreadable;
    write(0, 30);
    fixture.settle();
    long before = StoreProbe.offset(replica, 0).orElseThrow();
    if (unreadable) {
      fixture.disk.badSectors(summaryOffset(), Format.PAGE_BYTES);
    } else {
      fixture.medium.flipBit(summaryOffset() + 100, 1);
    }
    churn();

    assertThat(StoreProbe.offset(replica, 0).orElseThrow()).isNotEqualTo(before);
    assertIntact();
  }

  /** Block 0 is listed nowhere, and must not be taken for a block of a lost index page. */
  @Test
  void blocksBehindACorruptBatchHeaderAreKept() {
    write(0, 30);
    fixture.settle();
    fixture.medium.flipBit(summaryOffset() + 100, 1);
    fixture.medium.flipBit(StoreProbe.offset(replica, 0).orElseThrow() - Format.PAGE_BYTES, 1);
    fixture.store.segments().markIndexPageLost();
    churn();

    assertIntact();
  }

  private static long summaryOffset() {
    return Format.DATA_OFFSET + StoreFixture.SEGMENT_BYTES - Format.PAGE_BYTES;
  }

  private void churn() {
    for (int round = 0; round < 4; round++) {
      write(1, BLOCKS);
    }
  }

  private void write(int first, int end) {
    for (int block = first; block < end; block++) {
      versions[block] = ++version;
      assertThat(fixture.write(replica, block, version)).isEqualTo(OK);
    }
  }

  private void assertIntact() {
    fixture.reopen();
    BlockRun found = fixture.read(fixture.replica("v"), 0, BLOCKS);
    assertThat(found.kinds()).containsOnly(BlockKind.DATA);
    assertThat(found.versions()).isEqualTo(versions);
  }
}
