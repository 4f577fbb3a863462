package io.ashlar.sim;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static io.ashlar.model.Blocks.EXTENT_SHIFT;

import io.ashlar.model.Compression;
import io.ashlar.model.FailureMode;

/**
 * What a run is like; drawn from the seed by {@link #of}.
 *
 * @param copies members of the volume at the start
 * @param nodes nodes of the cluster; those without a copy are consumers only
 * @param thinkNanosMax pause of a client between two requests
 * @param storm faults come so often that they meet each other
 * @param hotSpots most requests go to one extent, which changes every now and then
 * @param damage blocks rot on the disks
 * @param tight the disks are too small for what is written
 * @param unitBytes requests are multiples of this: a block or a sector
 * @param endsDark at the end everything loses its power, while the volume is not attached
 * @param segmentBytes unit of the log: small ones make collection happen
 * @param disks most disks that a node has
 * @param shardShift of the blocks that are on one disk together
 * @param compression of the volume
 * @param snapshots are taken and deleted all the time
 * @param encrypted whether the volume is
 * @param moves copies go from node to node
 * @param cloned it is made from a snapshot of another one, as a full or a linked clone
 * @param largeEntries so many are worth a batch of the log beside those in flight; requests are
 *     small here
 * @param writeBack disks answer when a write is in memory that outlives the process
 */
public record SimOptions(
    int nodes,
    int copies,
    int blocks,
    int concurrency,
    long thinkNanosMax,
    FailureMode mode,
    long diskBytes,
    int segmentBytes,
    long faultyNanos,
    boolean storm,
    boolean hotSpots,
    boolean damage,
    boolean tight,
    int unitBytes,
    boolean endsDark,
    int disks,
    int shardShift,
    Compression compression,
    boolean snapshots,
    boolean encrypted,
    boolean moves,
    boolean cloned,
    int largeEntries,
    boolean writeBack) {

  static SimOptions of(SimRng rng, boolean severalDisks, boolean alwaysCloned) {
    SimRng clones = rng.fork("clones");
    SimRng copiesMove = rng.fork("moves");
    SimRng batches = rng.fork("batches");
    SimRng writeBacks = rng.fork("writeBacks");
    int copies = 1 + rng.nextInt(4);
    int nodes = copies + rng.nextInt(2);
    FailureMode mode =
        switch (rng.nextInt(5)) {
          case 0 -> FailureMode.HARD;
          case 1, 2 -> FailureMode.ALWAYSON;
          default -> FailureMode.SOFT;
        };
    // Few blocks make writes meet; many extents make a delta smaller than the whole.
    int blocks = rng.oneIn(3) ? EXTENT_BLOCKS * (8 + rng.nextInt(40)) : 24 + rng.nextInt(3) * 60;
    // A disk with room for about 600 blocks of data, for a volume that may be larger. A copy that
    // was away needs room to come back, so other copies have to go on and make some, by trims.
    boolean tight = rng.oneIn(5) && !severalDisks && !alwaysCloned;
    blocks = tight ? EXTENT_BLOCKS * (8 + rng.nextInt(5)) : blocks;
    mode = tight ? FailureMode.ALWAYSON : mode;
    boolean cloned = !tight && (alwaysCloned || clones.oneIn(6));
    // Its source needs room, too.
    blocks = cloned ? Math.min(blocks, EXTENT_BLOCKS * 22) : blocks;
    long diskBytes = tight ? 5L << 20 : 28L << 20;
    return new SimOptions(
        Math.max(2, nodes),
        copies,
        blocks,
        1 + rng.nextInt(8),
        rng.between(tight ? 5_000_000 : 200_000, 40_000_000),
        mode,
        diskBytes,
        tight ? 128 << 10 : 256 << 10,
        rng.between(10, 40) * 1_000_000_000L,
        rng.oneIn(4),
        blocks >= 512 && !rng.oneIn(4),
        copies > 1 && rng.oneIn(2),
        tight,
        blocks < 200 && rng.oneIn(3) ? 512 : 4096,
        rng.oneIn(3),
        tight ? 1 : Math.max(severalDisks ? 2 : 1, 1 + rng.nextInt(3)),
        EXTENT_SHIFT + rng.nextInt(3),
        compression(rng, tight),
        !tight && (rng.oneIn(2) || alwaysCloned),
        rng.oneIn(3),
        nodes > copies && !tight && !copiesMove.oneIn(3),
        cloned,
        batches.oneIn(2) ? 2 : Integer.MAX_VALUE,
        !writeBacks.oneIn(3));
  }

  /**
   * In a third of the runs the stores keep no clean index page, so that they buffer map updates.
   */
  boolean forgetful() {
    return thinkNanosMax % 3 == 0;
  }

  /** Without corruption and full disks, whose models do not follow a disk into its past. */
  SimOptions forReversions() {
    return new SimOptions(
        nodes,
        copies,
        blocks,
        concurrency,
        thinkNanosMax,
        mode,
        28L << 20,
        256 << 10,
        faultyNanos,
        storm,
        hotSpots,
        false,
        false,
        unitBytes,
        endsDark,
        disks,
        shardShift,
        compression,
        snapshots,
        encrypted,
        moves,
        cloned,
        largeEntries,
        writeBack);
  }

  /** Three replicas under a light load, since these runs last for minutes. */
  SimOptions forAvailability(SimRng rng) {
    return new SimOptions(
        rng.oneIn(3) ? 4 : 3,
        3,
        2 * EXTENT_BLOCKS,
        2,
        1_500_000_000,
        FailureMode.SOFT,
        28L << 20,
        256 << 10,
        0,
        false,
        false,
        false,
        false,
        4096,
        false,
        1,
        shardShift,
        Compression.NONE,
        false,
        encrypted,
        false,
        false,
        largeEntries,
        writeBack);
  }

  /** None on tight disks, or everything would fit. */
  private static Compression compression(SimRng rng, boolean tight) {
    int drawn = rng.nextInt(4);
    return switch (tight ? 3 : drawn) {
      case 0 -> Compression.LZ4;
      case 1 -> Compression.ZSTD;
      default -> Compression.NONE;
    };
  }
}
