package io.ashlar.store.engine;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Runs the tests of the store for as long as one likes: {@code crashes FIRST WORKLOADS POINTS},
 * {@code shadow FIRST SECONDS}, {@code damage FIRST COUNT}, {@code tight FIRST COUNT}, {@code pools
 * FIRST COUNT}, {@code kills SEED ROUNDS}, or {@code hunt SEEDS}, which does some of everything on
 * a simulated disk and says after how many seeds it found something. A failure names its seed.
 * {@code aged CELL...} runs {@link AgedStoreCost}.
 */
public final class StoreMain {
  private StoreMain() {}

  public static void main(String[] args) throws Exception {
    if (args[0].equals("aged")) {
      AgedStoreCost.measure(List.of(args).subList(1, args.length));
      return;
    }
    long first = Long.parseLong(args[1]);
    switch (args[0]) {
      case "hunt" -> hunt(first, Long.parseLong(args[2]), StoreMain::one);
      case "hunt-pools" -> hunt(first, Long.parseLong(args[2]), StoreMain::onePool);
      case "hunt-snapshots" -> hunt(first, Long.parseLong(args[2]), StoreMain::oneWithSnapshots);
      case "hunt-buffer" -> hunt(first, Long.parseLong(args[2]), StoreMain::oneWithBuffer);
      case "hunt-growth" ->
          hunt(first, Long.parseLong(args[2]), seed -> CrashWorkload.crashWhileGrowing(seed, 1));
      case "hunt-crash-loops" -> hunt(first, Long.parseLong(args[2]), CrashLoopRun::run);
      case "damage" -> damage(first, Long.parseLong(args[2]));
      case "crashes" -> crashes(first, Long.parseLong(args[2]), Integer.parseInt(args[3]));
      case "shadow" -> shadow(first, Long.parseLong(args[2]));
      case "snapshots" -> snapshots(first, Long.parseLong(args[2]));
      case "tight" -> tight(first, Long.parseLong(args[2]));
      case "pools" -> pools(first, Long.parseLong(args[2]));
      case "kills" -> kills(first, Integer.parseInt(args[2]));
      case "writer" -> KillWriter.run(Path.of(args[2]), first, Long.parseLong(args[3]));
      default -> throw new IllegalArgumentException("no test is called " + args[0]);
    }
  }

  private static void crashes(long first, long workloads, int points) {
    long tried = 0;
    long checkpoints = 0;
    long moved = 0;
    for (long seed = first; seed < first + workloads; seed++) {
      long mine = seed;
      CrashWorkload.Outcome outcome =
          failing("workload", seed, () -> CrashWorkload.crash(mine, points));
      tried += outcome.points();
      checkpoints += outcome.checkpoints();
      moved += outcome.blocksMoved();
    }
    System.out.printf(
        "power losses: %d points of %d workloads, in which were %d checkpoints and %d blocks moved;"
            + " no violation%n",
        tried, workloads, checkpoints, moved);
  }

  private static void shadow(long first, long seconds) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    long seed = first;
    long operations = 0;
    while (System.nanoTime() < end) {
      long mine = seed++;
      boolean isLong = mine % 50 == 0;
      operations +=
          failing("seed", mine, () -> ShadowRun.run(mine, isLong ? 40 : 5, isLong ? 400 : 120));
    }
    System.out.printf(
        "shadow model: seeds %d to %d, %d operations, no difference%n",
        first, seed - 1, operations);
  }

  private static void snapshots(long first, long count) {
    long operations = 0;
    for (long seed = first; seed < first + count; seed++) {
      long mine = seed;
      operations += failing("seed", seed, () -> SnapshotRun.run(mine, 8, 200));
    }
    System.out.printf(
        "snapshots: seeds %d to %d, %d operations, each held what it should%n",
        first, first + count - 1, operations);
  }

  private static void tight(long first, long count) {
    long operations = 0;
    for (long seed = first; seed < first + count; seed++) {
      long mine = seed;
      operations += failing("seed", seed, () -> TightRun.run(mine, 6, 400));
    }
    System.out.printf(
        "disks that are too small: seeds %d to %d, %d operations, all answered, nothing lost%n",
        first, first + count - 1, operations);
  }

  private static void damage(long first, long count) {
    for (long seed = first; seed < first + count; seed++) {
      long mine = seed;
      failing(
          "seed",
          seed,
          () -> {
            DamageRun.run(mine);
            return mine;
          });
    }
    System.out.printf("damage: %d disks, all of it found, nothing wrong was read%n", count);
  }

  private static void pools(long first, long count) {
    PoolRun.Outcome all = new PoolRun.Outcome(0, 0, 0, 0, 0, 0, 0, 0);
    long moved = 0;
    long asked = 0;
    for (long seed = first; seed < first + count; seed++) {
      long mine = seed;
      all = all.plus(failing("seed", seed, () -> PoolRun.run(mine, 25)));
      moved += failing("seed", seed, () -> PoolSnapshotRun.run(mine));
      moved += failing("seed", seed, () -> PoolSnapshotLives.run(mine));
      asked += failing("seed", seed, () -> PoolAnswersRun.run(mine));
    }
    System.out.printf(
        "pools of disks: seeds %d to %d, %s, nothing lost; nor of snapshots, while %d disks were"
            + " emptied; %d questions had one answer each%n",
        first, first + count - 1, all, moved, asked);
  }

  private static void kills(long seed, int rounds) throws Exception {
    long answered = KillRun.run(seed, rounds);
    System.out.printf(
        "kill -9 on a real file: seed %d, %d rounds, %d operations answered, none lost%n",
        seed, rounds, answered);
    System.exit(0); // loops of Netty may still be there
  }

  private static void one(long seed) {
    CrashWorkload.crash(seed, 20);
    ShadowRun.run(seed, 5, 120);
    DamageRun.run(seed);
  }

  private static void oneWithSnapshots(long seed) {
    SnapshotRun.run(seed, 8, 200);
  }

  private static void oneWithBuffer(long seed) {
    BufferRun.run(seed);
  }

  private static void onePool(long seed) {
    PoolRun.run(seed, 25);
    PoolSnapshotRun.run(seed);
    PoolSnapshotLives.run(seed);
    PoolAnswersRun.run(seed);
  }

  /** Exit code 1 if something is found. */
  private static void hunt(long first, long seeds, LongConsumer test) {
    for (long seed = first; seed < first + seeds; seed++) {
      try {
        test.accept(seed);
      } catch (RuntimeException | AssertionError found) {
        String what = String.valueOf(found.getMessage()).strip().replaceAll("\\s+", " ");
        System.out.printf(
            "FAILED after %d seeds: seed %d at 0 ns: %s%n", seed - first + 1, seed, what);
        System.exit(1);
      }
    }
    System.out.printf("nothing found within %d seeds%n", seeds);
  }

  private interface Test<T> {
    T run();
  }

  private static <T> T failing(String what, long seed, Test<T> test) {
    try {
      return test.run();
    } catch (RuntimeException | AssertionError found) {
      System.out.println("FAILED: " + what + " " + seed);
      throw found;
    }
  }
}
