package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.env.Disk;
import io.ashlar.model.Version;
import io.ashlar.sim.SimMedium;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.format.Format;
import io.ashlar.store.segment.Segments;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/**
 * What a power loss leaves of writes that nobody had synced is not part of the log once another
 * process has gone on without it.
 */
final class LostSegmentsTest {
  private static final int SEGMENTS = 64;
  private static final int LAST = 10;
  private static final int SECTOR_BYTES = 512;
  private static final long SLOW_SYNC_NANOS = 50_000_000;
  private static final long NEVER_NANOS = 1L << 50;

  private final StoreFixture fixture = new StoreFixture(1, SEGMENTS).format().open();
  private boolean hangs;

  /** Writes without a sync until so many segments were begun; returns the last one. */
  private int writeAhead(ReplicaStore replica) {
    Segments segments = fixture.store.segments();
    for (int i = 1; newest(segments) < LAST; i++) {
      fixture.write(replica, 0, Version.of(1, i));
    }
    return newest(segments);
  }

  private static int newest(Segments segments) {
    int newest = 0;
    for (int i = 0; i < segments.count(); i++) {
      newest = segments.sequence(i) > segments.sequence(newest) ? i : newest;
    }
    return newest;
  }

  /** The disk as it was, with one segment as it is now. */
  private static SimMedium withSegment(SimMedium before, SimMedium now, int segment) {
    long offset = Format.DATA_OFFSET + (long) segment * StoreFixture.SEGMENT_BYTES;
    byte[] bytes = new byte[StoreFixture.SEGMENT_BYTES];
    now.read(offset, bytes);
    before.poke(offset, bytes);
    return before;
  }

  /** The disk's cache is larger than many segments, and only the last one gets out of it. */
  @Test
  void whatWasLostDoesNotComeBackOverWhatWasWrittenSince() {
    ReplicaStore replica = fixture.create("v");
    fixture.sync(replica);
    SimMedium before = fixture.medium.copy();
    fixture.disk.delaySyncs(NEVER_NANOS);
    int last = writeAhead(replica);
    fixture.crash();
    fixture.medium = withSegment(before, fixture.medium, last);
    replica = fixture.open().replica("v");
    assertThat(fixture.read(replica, 0, 1).versions()[0]).isEqualTo(Version.NONE);

    int written = 0;
    while (newest(fixture.store.segments()) < 2) {
      fixture.write(replica, 0, Version.of(2, ++written));
    }
    fixture.sync(replica);
    fixture.crash();
    replica = fixture.open().replica("v");

    assertThat(fixture.read(replica, 0, 1).versions()[0]).isEqualTo(Version.of(2, written));
  }

  /** Lets the next write hang until the process ends. */
  private Disk hanging(Disk disk) {
    return (Disk)
        Proxy.newProxyInstance(
            Disk.class.getClassLoader(),
            new Class<?>[] {Disk.class},
            (proxy, method, arguments) -> {
              if (hangs && method.getName().equals("write")) {
                hangs = false;
                return null;
              }
              return method.invoke(disk, arguments);
            });
  }

  /** The write that begins it does not get to the disk, and others go on meanwhile. */
  @Test
  void oneInWhichNothingBecameWholeHidesNoLaterOne() {
    fixture.between = this::hanging;
    fixture.crash();
    ReplicaStore replica = fixture.open().create("v");
    fixture.settle();
    hangs = true;
    fixture.store.checkpoint();
    while (hangs) {
      assertThat(fixture.step()).isTrue();
    }
    int begun = newest(fixture.store.segments());
    int written = 0;
    while (newest(fixture.store.segments()) == begun) {
      fixture.write(replica, 0, Version.of(1, ++written));
    }
    fixture.write(replica, 0, Version.of(1, ++written));
    fixture.sync(replica);
    fixture.crash();
    replica = fixture.open().replica("v");

    assertThat(fixture.read(replica, 0, 1).versions()[0]).isEqualTo(Version.of(1, written));
  }

  private byte[] superblock(long offset) {
    byte[] page = new byte[Format.PAGE_BYTES];
    fixture.medium.read(offset, page);
    return page;
  }

  /** Begins a checkpoint, and runs until it has written one superblock: returns where. */
  private long writeSuperblock() {
    byte[] a = superblock(Format.SUPERBLOCK_A_OFFSET);
    byte[] b = superblock(Format.SUPERBLOCK_B_OFFSET);
    fixture.store.checkpoint();
    while (Arrays.equals(a, superblock(Format.SUPERBLOCK_A_OFFSET))
        && Arrays.equals(b, superblock(Format.SUPERBLOCK_B_OFFSET))) {
      assertThat(fixture.step()).isTrue();
    }
    return Arrays.equals(a, superblock(Format.SUPERBLOCK_A_OFFSET))
        ? Format.SUPERBLOCK_B_OFFSET
        : Format.SUPERBLOCK_A_OFFSET;
  }

  /**
   * Power is lost while a checkpoint writes its first superblock, and takes the first of some
   * writes with it that nobody has synced.
   */
  @Test
  void aTornSuperblockDoesNotMakeTwoProcessesAlike() {
    fixture.create("v");
    fixture.settle();
    fixture.crash();
    ReplicaStore replica = fixture.open().replica("v");
    fixture.settle();
    fixture.disk.delaySyncs(SLOW_SYNC_NANOS);
    long superblock = writeSuperblock();
    for (int i = 1; i <= 3; i++) {
      fixture.write(replica, 0, Version.of(1, i));
    }
    int lost = newest(fixture.store.segments());
    fixture.crash();
    fixture.medium.poke(superblock, new byte[SECTOR_BYTES]);
    fixture.medium.poke(
        Format.DATA_OFFSET + (long) lost * StoreFixture.SEGMENT_BYTES, new byte[Format.PAGE_BYTES]);
    replica = fixture.open().replica("v");
    assertThat(fixture.read(replica, 0, 1).versions()[0]).isEqualTo(Version.NONE);

    fixture.write(replica, 0, Version.of(2, 1));
    fixture.sync(replica);
    fixture.crash();
    replica = fixture.open().replica("v");

    assertThat(fixture.read(replica, 0, 1).versions()[0]).isEqualTo(Version.of(2, 1));
  }
}
