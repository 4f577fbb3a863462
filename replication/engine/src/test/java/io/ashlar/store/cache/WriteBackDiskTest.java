package io.ashlar.store.cache;

import static io.ashlar.store.format.Format.PAGE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.NodeId;
import io.ashlar.sim.SimDisk;
import io.ashlar.sim.SimEvents;
import io.ashlar.sim.SimMedium;
import io.ashlar.sim.SimPool;
import io.ashlar.sim.SimRng;
import io.ashlar.store.DiskIdentity;
import io.ashlar.store.StoreOptions;
import io.ashlar.store.engine.LogStore;
import io.ashlar.store.engine.StoreFormat;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.Superblock;
import io.ashlar.store.format.SuperblockPair;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What is answered is there for the next process, and durable once it was synced. */
final class WriteBackDiskTest {
  private static final int SEGMENT_BYTES = 128 << 10;
  private static final int MEMORY_PAGES = 20;

  /** Longer than anything here takes to reach the disk by itself. */
  private static final long SLOW_NANOS = 3_600_000_000_000L;

  private final SimEvents events = new SimEvents();
  private final SimPool pool = new SimPool();
  private final SimMedium medium = new SimMedium(Format.DATA_OFFSET + 20L * SEGMENT_BYTES);
  private ByteBuffer memory = ByteBuffer.allocateDirect(MEMORY_PAGES * PAGE_BYTES);
  private final List<Integer> answers = new ArrayList<>();
  private SimDisk below;
  private WriteBackDisk disk;

  @BeforeEach
  void formatted() throws IOException {
    format(medium, 7);
    open(medium);
  }

  private void format(SimMedium target, long id) throws IOException {
    try (SimDisk blank = new SimDisk(target, events, new SimRng(1))) {
      StoreFormat.formatIfBlank(
          blank, pool, new DiskIdentity("c", new NodeId("n"), "default", id), SEGMENT_BYTES);
    }
  }

  private void open(SimMedium target) throws IOException {
    below = new SimDisk(target, events, new SimRng(1));
    disk = WriteBackDisk.open(below, memory, pool, events::after);
  }

  private static long place(int page) {
    return Format.DATA_OFFSET + (long) page * PAGE_BYTES;
  }

  private static ByteBuffer pages(int count, int filling) {
    ByteBuffer bytes = ByteBuffer.allocateDirect(count * PAGE_BYTES);
    for (int i = 0; i < bytes.capacity(); i++) {
      bytes.put(i, (byte) (filling + i / PAGE_BYTES));
    }
    return bytes;
  }

  private void write(int page, int count, int filling) {
    disk.write(place(page), pages(count, filling), answers::add);
  }

  private void run() {
    while (events.step()) {
      // until nothing is left to do
    }
  }

  private static int on(SimMedium target, int page) {
    byte[] found = new byte[PAGE_BYTES];
    target.read(place(page), found);
    return found[PAGE_BYTES - 1];
  }

  private int read(int page, int count) {
    ByteBuffer into = ByteBuffer.allocateDirect(count * PAGE_BYTES);
    List<Integer> done = new ArrayList<>();
    disk.read(place(page), into, done::add);
    assertThat(done).as("answered inside the call").isEmpty();
    while (done.isEmpty()) {
      assertThat(events.step()).isTrue();
    }
    assertThat(done).containsExactly(0);
    return into.get(into.capacity() - 1);
  }

  @Test
  void answersBeforeTheDiskDoes() {
    below.latency(SLOW_NANOS, SLOW_NANOS + 1);
    write(3, 2, 10);
    assertThat(answers).as("answered inside the call").isEmpty();
    while (answers.isEmpty()) {
      assertThat(events.step()).isTrue();
    }
    assertThat(events.now()).isLessThan(SLOW_NANOS);
    assertThat(on(medium, 3)).isZero();
    assertThat(read(4, 1)).isEqualTo(11);
    run();
    assertThat(on(medium, 3)).isEqualTo(10);
  }

  @Test
  void theNextProcessFindsWhatWasAnswered() throws IOException {
    below.latency(SLOW_NANOS, SLOW_NANOS + 1);
    for (int i = 0; i < 5; i++) {
      write(i * 2, 2, 10 + i);
    }
    while (answers.size() < 5) {
      events.step();
    }
    below.crash();
    open(medium);
    for (int i = 0; i < 5; i++) {
      assertThat(on(medium, i * 2)).isEqualTo(10 + i);
    }
    assertThat(WriteBackDisk.leftBy(memory)).as("it has everything now").isEmpty();
  }

  @Test
  void nothingGoesToAnotherDisk() throws IOException {
    below.latency(SLOW_NANOS, SLOW_NANOS + 1);
    write(1, 1, 10);
    below.crash();
    assertThat(WriteBackDisk.leftBy(memory)).hasValue(7);
    SimMedium other = new SimMedium(medium.sizeBytes());
    format(other, 8);
    open(other);
    assertThat(on(other, 1)).isZero();
  }

  @Test
  void nothingGoesToADiskThatWasUsedElsewhereMeanwhile() throws IOException {
    below.latency(SLOW_NANOS, SLOW_NANOS + 1);
    write(1, 1, 10);
    below.crash();
    useElsewhere();
    open(medium);
    assertThat(on(medium, 1)).isZero();
  }

  private void useElsewhere() throws IOException {
    SimDisk elsewhere = new SimDisk(medium, events, new SimRng(1));
    LogStore.open(elsewhere, pool, (delay, task) -> {}, StoreOptions.DEFAULT).close();
  }

  private SuperblockPair superblocks() throws IOException {
    return SuperblockPair.read(new SimDisk(medium, events, new SimRng(1)), pool);
  }

  /** It wrote a superblock of the same generation as the one that did not get to the disk. */
  @Test
  void norAfterASuperblockThatWasLost() throws IOException {
    below.latency(SLOW_NANOS, SLOW_NANOS + 1);
    Superblock first = superblocks().current();
    ByteBuffer lost = pages(1, 0);
    lost.put(0, new byte[PAGE_BYTES]);
    first.withCheckpoint(new Superblock.Checkpoint(5, List.of(), false, 0)).encode(lost);
    disk.write(Format.SUPERBLOCK_A_OFFSET, lost, answers::add);
    write(1, 1, 10);
    below.losePower(); // nothing is durable, but the memory is there
    assertThat(superblocks().current()).isEqualTo(first);
    useElsewhere();
    assertThat(superblocks().current().generation()).isEqualTo(first.generation() + 1);
    open(medium);
    assertThat(on(medium, 1)).isZero();
  }

  @Test
  void syncedIsDurable() {
    write(1, 1, 10);
    write(9, 3, 20);
    List<Integer> synced = new ArrayList<>();
    disk.sync(synced::add);
    while (synced.isEmpty()) {
      events.step();
    }
    assertThat(synced).containsExactly(0);
    below.losePower();
    assertThat(on(medium, 1)).isEqualTo(10);
    assertThat(on(medium, 11)).isEqualTo(22);
  }

  /** A small write that is synced by itself says nothing of a large one beside it. */
  @Test
  void syncedIsDurableBesideOthers() {
    for (int round = 1; round < 100; round++) {
      write(0, 1, round);
      sync();
      write(30, 20, round);
      write(0, 1, round + 1);
      run();
      sync();
      below.medium().losePower(new SimRng(round));
      for (int page = 0; page < 20; page++) {
        assertThat(on(medium, 30 + page)).isEqualTo((byte) (round + page));
      }
    }
  }

  private void sync() {
    List<Integer> synced = new ArrayList<>();
    disk.sync(synced::add);
    while (synced.isEmpty()) {
      assertThat(events.step()).isTrue();
    }
    assertThat(synced).containsExactly(0);
  }

  @Test
  void aWriteThatFailsIsToldToWhoeverSyncs() {
    below.failWrites(place(5), PAGE_BYTES);
    write(5, 1, 10);
    disk.sync(answers::add);
    run();
    write(8, 1, 10);
    run();
    assertThat(answers).containsExactly(0, SimDisk.EIO, SimDisk.EIO);
  }

  /** Overlapping and large ones, more than there is room for, in any order; and syncs. */
  @Test
  void isADisk() {
    Random random = new Random(3);
    int[] expected = new int[100];
    for (int i = 0; i < 3000; i++) {
      int count = 1 + random.nextInt(random.nextInt(8) == 0 ? 30 : 4);
      int page = random.nextInt(100 - count);
      int before = answers.size();
      write(page, count, i & 63);
      while (answers.size() == before) {
        assertThat(events.step()).isTrue();
      }
      for (int at = 0; at < count; at++) {
        expected[page + at] = (i & 63) + at;
      }
      if (random.nextInt(4) == 0) {
        disk.sync(errno -> assertThat(errno).isZero());
      }
      int from = random.nextInt(90);
      int length = 1 + random.nextInt(10);
      assertThat(read(from, length)).isEqualTo((byte) expected[from + length - 1]);
    }
    run();
    assertThat(answers).containsOnly(0);
    for (int page = 0; page < 100; page++) {
      assertThat(on(medium, page)).isEqualTo((byte) expected[page]);
    }
  }
}
