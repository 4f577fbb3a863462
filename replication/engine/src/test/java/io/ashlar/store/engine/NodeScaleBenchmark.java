package io.ashlar.store.engine;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.backup.BackupCost;
import io.ashlar.sim.DiskProfile;
import io.ashlar.sim.SimEvents;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Prints counts for one of the eight disks of the reference node (docs/internals/scale.md), and for
 * a tenth of it. Disk time is virtual.
 */
final class NodeScaleBenchmark {
  /** Divides both sizes, for a quick run. */
  private static final int SHRINK = Integer.getInteger("ashlar.shrink", 1);

  /** The blocks that are written in each extent of the large volume; 64 fills it. */
  private static final int BLOCKS = Integer.getInteger("ashlar.blocks", 1);

  private static final int EXTENTS_IN_GIB = 4096;
  private static final int SNAPSHOTS = 114;

  /** A disk's share of the default cache on a machine of 64 GiB. */
  private static final long CACHE_BYTES = 256L << 20;

  private NodeScaleBenchmark() {}

  /** The arguments name the parts to run. */
  public static void main(String[] parts) throws IOException {
    for (String part : parts) {
      for (int divisor : new int[] {10, 1}) {
        switch (part) {
          case "store" -> store(divisor);
          case "walks" -> walks(divisor);
          case "backups" -> backups(divisor);
          default ->
              throw new IllegalArgumentException("expected store, walks or backups: " + part);
        }
      }
    }
  }

  private static void report(String size, String what, double value) {
    System.out.printf(Locale.ROOT, "scale | %-10s | %-52s | %10.2f%n", size, what, value);
  }

  private static void store(int divisor) throws IOException {
    int extents = 512 * EXTENTS_IN_GIB / divisor / SHRINK;
    String size = extents / EXTENTS_IN_GIB + " GiB";
    try (ScaleRig rig =
        new ScaleRig(8 * ScaleRig.TB / divisor / SHRINK, DiskProfile.NVME, CACHE_BYTES)) {
      IntStream.range(1, 100).forEach(i -> rig.create("small-" + i));
      rig.fill(extents, BLOCKS);
      for (int i = 0; i < SNAPSHOTS; i++) {
        int offset = i;
        rig.snapshot();
        rig.write(extents / 256, 1, 256, mid -> mid * 256 + offset); // no root stays sparse
      }
      rig.park();
      restart(rig, size, "graceful");
      report(size, "heap, budgeted, MiB", rig.store.heapBytes() / 1048576.0);
      long with = liveHeap();
      rig.store = null;
      rig.events = null;
      rig.disk.attach(new SimEvents());
      report(size, "heap at rest, measured, MiB", (with - liveHeap()) / 1048576.0);
      rig.open();
      writeUntilCheckpoint(rig, extents, 32);
      int cycle = 0;
      for (int depth : new int[] {4, 32}) {
        rig.disk.resetCounts();
        cycle = writeUntilCheckpoint(rig, extents, depth);
        report(
            size,
            "disk bytes per byte of random writes, QD" + depth,
            rig.disk.writtenBytes / 4096.0 / cycle);
      }
      report(size, "random writes between checkpoints", cycle);
      rig.writeRandomly(cycle / 10 * 9, extents, 32);
      restart(rig, size, "killed before a checkpoint");
      report(size, "map cache after the replay, MiB", rig.store.activity().mapBytes() / 1048576.0);
      rig.mergeBufferedUpdates(); // until then the count errs upwards
      assertThat(rig.volume().mappedBlocks()).isEqualTo((long) extents * BLOCKS);
    }
  }

  private static int writeUntilCheckpoint(ScaleRig rig, int extents, int depth) {
    long before = rig.store.counters().checkpoints();
    int writes = 0;
    for (; rig.store.counters().checkpoints() == before; writes += 2000) {
      rig.writeRandomly(2000, extents, depth);
    }
    return writes;
  }

  private static void restart(ScaleRig rig, String size, String how) throws IOException {
    rig.disk.resetCounts();
    long cpu = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    rig.open();
    report(
        size,
        how + ": CPU, s",
        (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - cpu) / 1e9);
    report(size, how + ": disk time, s", rig.disk.blockedNanos / 1e9);
    report(size, how + ": reads", (double) rig.disk.reads);
  }

  private static long liveHeap() {
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 4; i++) { // the serial collector compacts fully only every fourth time
      System.gc();
      least = Math.min(least, ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
    }
    return least;
  }

  private static void walks(int divisor) throws IOException {
    int extents = 20 * EXTENTS_IN_GIB / divisor / SHRINK;
    String size = extents / 4 + " MiB";
    try (ScaleRig rig = new ScaleRig(8 * ScaleRig.TB / divisor, DiskProfile.HDD, 32 << 20)) {
      report(
          8000 / divisor + " GB",
          "formatting and opening a hard disk, s",
          rig.disk.blockedNanos / 1e9);
      rig.fill(extents, EXTENT_BLOCKS);
      rig.snapshot();
      rig.restart();
      assertThat(rig.list()).isEqualTo((long) extents * EXTENT_BLOCKS);
      report(size, "leaves per read, listing", (double) extents / rig.disk.reads);
      rig.restart();
      rig.delete();
      report(size, "leaves per read, deletion", (double) extents / rig.disk.reads);
      assertThat(rig.store.segments().liveTotal()).isZero();
    }
  }

  private static void backups(int divisor) {
    int gibibytes = 4096 / divisor / SHRINK;
    BackupCost.Requests requests = BackupCost.measure(gibibytes, 256);
    report(gibibytes + " GiB", "requests of a backup", (double) requests.backup());
    report(gibibytes + " GiB", "requests of a pruning", (double) requests.pruning());
  }
}
