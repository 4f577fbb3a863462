package io.ashlar.store.engine;

import static io.ashlar.model.Blocks.BLOCK_BYTES;
import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.store.ReplicaStore.Result;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Counts the disk requests of an aged store in virtual time, for docs/speed.md. Each cell is an
 * {@link AgedCell}, such as {@code "full=70 ratio=4 snapshots=24 run=write,mix"}, and takes about
 * 20 CPU seconds. {@code run} lists write, mix, read, scan, commit, restart and the {@link
 * AgedWalks}.
 */
final class AgedStoreCost {
  private static final int COMMITS = 8000;
  private static final int LOG_BLOCKS = 1024;
  private static final int SCANNED_EXTENTS = 500;

  private final AgedRig rig;
  private boolean writing;

  private AgedStoreCost(AgedRig rig) {
    this.rig = rig;
  }

  static void measure(List<String> cells) throws IOException {
    for (String cell : cells) {
      System.out.println("== " + cell);
      new AgedStoreCost(new AgedRig(new AgedCell(cell)).age()).run();
    }
  }

  private void run() {
    System.out.printf(
        Locale.ROOT,
        "%.1f GiB of data, %d snapshots, %d%% full, a cache of %.2f MiB%n",
        (double) rig.blocks * BLOCK_BYTES / (1 << 30),
        rig.snapshots.size(),
        100 - 100 * rig.store.space().freeBytes() / rig.store.space().totalBytes(),
        (double) rig.cacheBytes() / (1 << 20));
    long window = rig.requests("window");
    for (String phase : rig.cell.text("run").split(",", -1)) {
      switch (phase) {
        case "write" -> measure(phase, window, rig.requestBlocks, () -> rig.load(window, 0));
        case "mix" -> {
          rig.load(window / 2, rig.cell.integer("reads"));
          measure(
              phase, window, rig.requestBlocks, () -> rig.load(window, rig.cell.integer("reads")));
        }
        case "read" -> {
          rig.settle();
          rig.load(window / 8, 100);
          measure(phase, window / 8, rig.requestBlocks, () -> rig.load(window / 8, 100));
        }
        case "scan" -> {
          rig.settle();
          measure(phase, SCANNED_EXTENTS, EXTENT_BLOCKS, this::scan);
        }
        case "commit" -> commits();
        case "restart" -> rig.restart();
        default -> System.out.println(new AgedWalks(rig).measure(phase));
      }
    }
  }

  private void measure(String phase, long requests, int blocks, Runnable work) {
    rig.causes.reset();
    rig.longestWriteNanos = 0;
    long begun = rig.events.now();
    long busy = rig.disk.busyNanos();
    work.run();
    double bareNanos = rig.disk.nanosFor(phase.equals("write"), (long) blocks * BLOCK_BYTES);
    System.out.printf(
        Locale.ROOT,
        "%s: %.2f requests, %.1f KiB, %.0f a second, %.2f of the bare disk; longest write %.2f s%n"
            + "  requests/KiB: %s%n",
        phase,
        (double) rig.causes.requests() / requests,
        rig.causes.bytes() / 1024.0 / requests,
        requests * 1e9 / (rig.events.now() - begun),
        bareNanos * requests / (rig.disk.busyNanos() - busy),
        rig.longestWriteNanos / 1e9,
        rig.causes.describe((double) requests));
  }

  private void scan() {
    for (long extent = 0; extent < SCANNED_EXTENTS; extent++) {
      rig.runUntil(() -> rig.inFlight < 4);
      rig.read(extent * EXTENT_BLOCKS, EXTENT_BLOCKS, () -> {});
    }
    rig.runUntil(() -> rig.inFlight == 0);
  }

  private void commits() {
    rig.settle();
    commit("a random write, alone", false);
    writing = true;
    writeBeside();
    commit("a log, beside random writes", true);
    writing = false;
    rig.runUntil(() -> rig.inFlight == 0);
  }

  private void writeBeside() {
    if (!writing) {
      return;
    }
    if (rig.inFlight < rig.cell.integer("depth")) {
      rig.write(rig.randomBlock(), rig.requestBlocks, () -> {});
    }
    double gap = AgedRig.SECOND / rig.cell.number("rate") * rig.random.nextExponential();
    rig.events.after((long) gap, this::writeBeside);
  }

  /** Writes and syncs every 5 ms, at random or to a circular log at the end of the volume. */
  private void commit(String name, boolean log) {
    double[] millis = new double[COMMITS];
    for (int i = 0; i < COMMITS; i++) {
      long begun = rig.events.now();
      long block = log ? rig.blocks - LOG_BLOCKS + i % LOG_BLOCKS : rig.randomBlock();
      rig.await(done -> rig.write(block, log ? 1 : rig.requestBlocks, () -> done.done(Result.OK)));
      rig.await(rig.volume(block)::sync);
      millis[i] = (rig.events.now() - begun) / 1e6;
      rig.pause(5_000_000);
    }
    Arrays.sort(millis);
    System.out.printf(
        Locale.ROOT,
        "commit of %s: median %.1f, p99 %.1f, p99.9 %.1f ms%n",
        name,
        millis[COMMITS / 2],
        millis[COMMITS * 99 / 100],
        millis[COMMITS * 999 / 1000]);
  }
}
