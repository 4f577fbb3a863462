package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockKind;
import io.ashlar.env.Disk;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.format.Format;
import io.ashlar.store.map.Place;
import io.ashlar.store.segment.Segments;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/**
 * Collection of a segment waits for a read for so long that the segment dies, becomes free, and is
 * filled anew.
 */
final class LateCollectionTest {
  private static final int SEGMENTS = 16;
  private static final int EXTENT_BLOCKS = 64;
  private static final long PAUSE_NANOS = 5_000_000;
  private static final int COLD = 1000;

  private final StoreFixture fixture = new StoreFixture(1, SEGMENTS);
  private long version;

  /** Whether the next node that collection looks for is not read for now. */
  private boolean holding;

  private Runnable held;
  private int victim = -1;

  private Disk holdingReads(Disk disk) {
    return (Disk)
        Proxy.newProxyInstance(
            Disk.class.getClassLoader(),
            new Class<?>[] {Disk.class},
            (proxy, method, arguments) -> call(disk, method, arguments));
  }

  private Object call(Disk disk, Method method, Object[] arguments) throws Exception {
    if (method.getName().equals("read") && held == null) {
      long offset = (long) arguments[0] - Format.DATA_OFFSET;
      int segment = (int) (offset / StoreFixture.SEGMENT_BYTES);
      long end = offset % StoreFixture.SEGMENT_BYTES + ((ByteBuffer) arguments[1]).remaining();
      if (end == StoreFixture.SEGMENT_BYTES) {
        victim = segment; // its summary
      } else if (holding && victim >= 0 && segment != victim) {
        held = () -> disk.read((long) arguments[0], (ByteBuffer) arguments[1], callback(arguments));
        return null;
      }
    }
    return method.invoke(disk, arguments);
  }

  private static Disk.Callback callback(Object[] arguments) {
    return (Disk.Callback) arguments[arguments.length - 1];
  }

  private void write(ReplicaStore replica, long block) {
    assertThat(fixture.write(replica, block, ++version)).isEqualTo(ReplicaStore.Result.OK);
  }

  private boolean isInVictim(ReplicaStore replica, long block) {
    long place = ((LogReplica) replica).content().map().place(block);
    return fixture.store.segments().segmentOf(Place.page(place)) == victim;
  }

  private void fillUntilHeld() {
    ReplicaStore old = fixture.create("old");
    for (int i = 0; held == null; i++) {
      write(old, (long) i % 100 * EXTENT_BLOCKS);
      holding = true;
      fixture.pass(PAUSE_NANOS);
      holding = false;
    }
  }

  @Test
  void aSegmentThatWasFilledAnewMeanwhileIsNotTakenForEmpty() {
    fixture.between = this::holdingReads;
    fixture.format().open();
    fixture.store.segments().markIndexPageLost();
    fillUntilHeld();
    fixture.delete("old");
    fixture.settle();
    ReplicaStore replica = fixture.create("new");
    do {
      write(replica, 0);
    } while (!isInVictim(replica, 0));
    write(replica, COLD);
    assertThat(isInVictim(replica, COLD)).isTrue();
    while (fixture.store.segments().state(victim) != Segments.State.CLOSED) {
      write(replica, 0);
    }
    held.run();
    for (int i = 0; i < 100 * SEGMENTS; i++) {
      write(replica, 0);
    }

    assertThat(fixture.read(replica, COLD, 1).kinds()[0]).isEqualTo(BlockKind.DATA);
  }
}
