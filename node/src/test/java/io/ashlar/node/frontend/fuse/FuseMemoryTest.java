package io.ashlar.node.frontend.fuse;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.Payload;
import io.ashlar.node.frontend.fuse.FuseMemory.Share;
import io.ashlar.node.frontend.queue.RequestBudget;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The bounds on memory in flight, and the reuse of buffers. */
final class FuseMemoryTest {
  private static final int MIB = 1 << 20;

  private final FuseMemory memory = new FuseMemory(new RequestBudget(6 * MIB, 3 * MIB));
  private final AtomicInteger resumed = new AtomicInteger();
  private final Share share = memory.share(resumed::incrementAndGet);

  private Payload write(int lengthBytes, int firstByte) {
    memory.frame().data().put(0, (byte) firstByte);
    return share.payload(lengthBytes);
  }

  @Test
  void aVolumeWaitsAtItsOwnBoundUntilSomethingComesBack() {
    share.take(3 * MIB);
    assertThat(share.admit()).isFalse();
    share.give(MIB);
    share.give(MIB);
    assertThat(resumed).hasValue(1);
    assertThat(share.admit()).isTrue();
  }

  @Test
  void whoHasNothingThereGetsThroughThoughOthersStandStill() {
    memory.share(() -> {}).take(3 * MIB);
    memory.share(() -> {}).take(3 * MIB);
    for (int small = 0; small < MIB / FuseMemory.SMALL_BYTES; small++) {
      assertThat(share.admit()).isTrue();
      share.take(FuseMemory.SMALL_BYTES);
    }
    assertThat(share.admit()).isFalse();
    share.give(FuseMemory.SMALL_BYTES);
    assertThat(resumed).hasValue(1);
  }

  @Test
  void whoWaitsWhenTheDeviceIsTakenDownGetsNothing() {
    share.take(3 * MIB);
    assertThat(share.admit()).isFalse();
    share.end();
    share.give(3 * MIB);
    assertThat(resumed).hasValue(0);
  }

  @Test
  void noMoreIsKeptThanMayBeHeld() {
    List<Payload> held = Stream.generate(() -> write(MIB, 0)).limit(8).toList();
    held.forEach(Payload::release);
    assertThat(memory.freeBytes()).isEqualTo(6L * MIB);
  }

  @Test
  void smallDataIsCopiedAndLargeDataStaysWhereItIs() {
    FuseFrame frame = memory.frame();
    Payload small = write(4096, 7);
    assertThat(memory.frame()).isSameAs(frame);
    Payload large = write(MIB, 8);
    FuseFrame onHugePage = memory.frame();
    Payload next = write(MIB, 9);
    assertThat(small.view().get(0)).isEqualTo((byte) 7);
    assertThat(large.view().get(0)).isEqualTo((byte) 8);

    next.release();
    large.release();
    small.release();
    assertThat(memory.frame()).as("preferred among the free ones").isSameAs(onHugePage);
    share.take(3 * MIB - 1);
    assertThat(share.admit()).as("nothing else is still counted").isTrue();
  }
}
