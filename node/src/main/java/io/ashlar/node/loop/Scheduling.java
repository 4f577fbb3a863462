package io.ashlar.node.loop;

import static io.ashlar.model.Invariants.require;

/**
 * How a node schedules its data path.
 *
 * @param loops the number of data loops, including the store loop
 * @param fair whether deep queues yield to other volumes
 * @param busyPolling whether busy loops poll briefly before they sleep
 */
public record Scheduling(int loops, boolean fair, boolean busyPolling) {
  public static final Scheduling SINGLE_LOOP = new Scheduling(1, true, true);

  private static final int LOOPS_MAX = 16;

  /** Up to this many, the volume loops saturate before the store loop does. */
  private static final int LOOPS_WITHOUT_DISK_LOOPS = 4;

  /** How many of the loops run the stores of a pool's busy disks, if it has as many. */
  int diskLoops() {
    return loops <= LOOPS_WITHOUT_DISK_LOOPS ? 0 : loops / 2 - 1;
  }

  /**
   * With a volume loop of its own, so that the default pool cannot delay another pool's volumes.
   */
  public Scheduling forSeveralPools() {
    return new Scheduling(Math.max(2, loops), fair, busyPolling);
  }

  /**
   * Parses {@code --data-loops}. {@code auto} leaves at least half of the CPUs to the workloads.
   */
  public static int parseLoops(String text, int cpus) {
    if (text.equals("auto")) {
      return Math.clamp(cpus / 2, 1, LOOPS_MAX);
    }
    require(
        text.matches("[1-9][0-9]?") && Integer.parseInt(text) <= LOOPS_MAX,
        "Invalid --data-loops '%s'. Use auto, or a number from 1 to %s.",
        text,
        LOOPS_MAX);
    return Integer.parseInt(text);
  }
}
