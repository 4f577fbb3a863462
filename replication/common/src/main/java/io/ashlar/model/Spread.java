package io.ashlar.model;

import static io.ashlar.model.Invariants.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.LongPredicate;

/**
 * Maps the shards of a replica to the disks of its pool. Every disk of the pool stores this table
 * with the replica's metadata, and the table with the highest sequence wins as a whole. Immutable.
 *
 * <p>A shard is unplaced until its first write. It is <i>fresh</i> if it was placed again because
 * its disk was missing. It then lacks its former data until a later resync has finished.
 */
public final class Spread {
  /** The most shards of one replica. The last one covers all remaining blocks. */
  public static final int SHARDS_MAX = 3072;

  /** The most disks that a table can name. */
  public static final int DISKS_MAX = 14;

  /**
   * A volume can grow to this multiple of its first size before its last shard exceeds the others.
   */
  private static final int GROWTH = 8;

  /** The table of a replica outside a pool, whose only disk has all blocks. */
  public static final Spread NONE = new Spread(0, 0, List.of(), new byte[0]);

  private static final int SLOT_MASK = 0x0F;
  private static final int NOWHERE = 0;
  private static final int LOST = 0x0F;
  private static final int FRESH = 0x10;

  private final long sequence;
  private final int shardShift;
  private final List<Long> disks;
  private final byte[] shards;

  /**
   * @param shardShift binary logarithm of a shard's blocks
   * @param disks the ids of the disks that shards refer to
   * @param shards a byte for each shard. Bits 0 to 3 are 0 if it is unplaced, 15 if its disk is
   *     lost, and otherwise its disk's position in the list, from 1. Bit 4 marks it as fresh
   */
  public Spread(long sequence, int shardShift, List<Long> disks, byte[] shards) {
    this.sequence = sequence;
    this.shardShift = shardShift;
    this.disks = List.copyOf(disks);
    this.shards = shards.clone();
    if (disks.size() > DISKS_MAX || shards.length > SHARDS_MAX || shardShift < 0) {
      throw new IllegalArgumentException(
          "a spread of " + shards.length + " shards over " + disks.size() + " disks");
    }
    for (byte shard : shards) {
      int slot = shard & SLOT_MASK;
      if (slot > disks.size() && slot != LOST) {
        throw new IllegalArgumentException("a shard on disk " + slot + " of " + disks.size());
      }
    }
  }

  /** The table of a new replica, with no shard placed. Larger volumes get larger shards. */
  public static Spread blank(int shardShift, long sizeBytes) {
    long blocks = sizeBytes >>> Blocks.BLOCK_SHIFT;
    int shift = shardShift;
    while ((blocks >>> shift) * GROWTH > SHARDS_MAX) {
      shift++;
    }
    return new Spread(0, shift, List.of(), new byte[0]);
  }

  public long sequence() {
    return sequence;
  }

  public int shardShift() {
    return shardShift;
  }

  public List<Long> disks() {
    return disks;
  }

  /** A copy of the shard bytes, in the constructor's format. */
  public byte[] shards() {
    return shards.clone();
  }

  /** The number of shards in the table. All later ones are unplaced. */
  public int shardCount() {
    return shards.length;
  }

  public int shardOf(long block) {
    return (int) Math.min(block >>> shardShift, SHARDS_MAX - 1);
  }

  public long firstBlock(int shard) {
    return (long) shard << shardShift;
  }

  public long endBlock(int shard) {
    return shard == SHARDS_MAX - 1
        ? Blocks.VOLUME_BYTES_MAX >>> Blocks.BLOCK_SHIFT
        : (shard + 1L) << shardShift;
  }

  /** False until the shard's first write. */
  public boolean isPlaced(int shard) {
    return value(shard) != NOWHERE;
  }

  /** The index of the shard's disk in {@link #disks}; -1 if it is unplaced, or its disk is lost. */
  public int slot(int shard) {
    int value = value(shard);
    return value == LOST ? -1 : value - 1;
  }

  private int value(int shard) {
    return shard < shards.length ? shards[shard] & SLOT_MASK : NOWHERE;
  }

  /** Whether the disk has this shard. */
  public boolean isOn(int shard, long disk) {
    int slot = slot(shard);
    return slot >= 0 && disks.get(slot) == disk;
  }

  /** The first shard on the disk, if it has any. */
  public OptionalInt firstOn(long disk) {
    for (int shard = 0; shard < shards.length; shard++) {
      if (isOn(shard, disk)) {
        return OptionalInt.of(shard);
      }
    }
    return OptionalInt.empty();
  }

  public int countOn(long disk) {
    int count = 0;
    for (int shard = 0; shard < shards.length; shard++) {
      count += isOn(shard, disk) ? 1 : 0;
    }
    return count;
  }

  /** Whether the disk of every placed shard is present. */
  public boolean isComplete(LongPredicate isThere) {
    for (int shard = 0; shard < shards.length; shard++) {
      if (isMissing(shard, isThere)) {
        return false;
      }
    }
    return true;
  }

  private boolean isMissing(int shard, LongPredicate isThere) {
    int slot = slot(shard);
    return isPlaced(shard) && (slot < 0 || !isThere.test(disks.get(slot)));
  }

  /** First and end block of each range of fresh shards, ascending. */
  public List<long[]> fresh() {
    List<long[]> ranges = new ArrayList<>();
    for (int shard = 0; shard < shards.length; shard++) {
      if ((shards[shard] & FRESH) != 0) {
        long[] last = ranges.isEmpty() ? null : ranges.getLast();
        if (last != null && last[1] == firstBlock(shard)) {
          last[1] = endBlock(shard);
        } else {
          ranges.add(new long[] {firstBlock(shard), endBlock(shard)});
        }
      }
    }
    return ranges;
  }

  // ---- changes

  public Spread withSequence(long next) {
    return new Spread(next, shardShift, disks, shards);
  }

  /**
   * Adds these disks to the table, and removes absent ones that have no shard. If the table would
   * overflow, the shards of the first absent disk are marked as lost.
   *
   * @param present at most {@link #DISKS_MAX} disks
   */
  public Spread naming(List<Long> present) {
    check(present.size() <= DISKS_MAX, "%s disks, and %s at most", present, DISKS_MAX);
    List<Long> named = new ArrayList<>();
    for (long disk : disks) {
      if (countOn(disk) > 0 || present.contains(disk)) {
        named.add(disk);
      }
    }
    for (long disk : present) {
      if (!named.contains(disk)) {
        named.add(disk);
      }
    }
    if (named.size() > DISKS_MAX) {
      named.removeAll(present);
      return lost(named.getFirst()).naming(present);
    }
    byte[] next = new byte[shards.length];
    for (int shard = 0; shard < shards.length; shard++) {
      int slot = slot(shard);
      int value = slot < 0 ? value(shard) : named.indexOf(disks.get(slot)) + 1;
      next[shard] = (byte) (value | (shards[shard] & FRESH));
    }
    return new Spread(sequence, shardShift, named, next);
  }

  /** Places the shard on a disk that the table names. */
  public Spread placed(int shard, long disk) {
    check(disks.contains(disk), "disk %s is not one of %s", disk, disks);
    byte[] next = Arrays.copyOf(shards, Math.max(shards.length, shard + 1));
    next[shard] = (byte) (disks.indexOf(disk) + 1 | (next[shard] & FRESH));
    return new Spread(sequence, shardShift, disks, next);
  }

  /** Marks the shards of missing disks as unplaced and fresh. */
  public Spread refreshed(LongPredicate isThere) {
    byte[] next = shards.clone();
    for (int shard = 0; shard < next.length; shard++) {
      if (isMissing(shard, isThere)) {
        next[shard] = NOWHERE | FRESH;
      }
    }
    return new Spread(sequence, shardShift, disks, next);
  }

  /** Clears every shard's fresh mark. */
  public Spread settled() {
    byte[] next = shards.clone();
    for (int shard = 0; shard < next.length; shard++) {
      next[shard] &= SLOT_MASK;
    }
    return new Spread(sequence, shardShift, disks, next);
  }

  /** Marks the disk's shards as permanently lost. */
  public Spread lost(long disk) {
    byte[] next = shards.clone();
    for (int shard = 0; shard < next.length; shard++) {
      if (isOn(shard, disk)) {
        next[shard] = (byte) (LOST | (next[shard] & FRESH));
      }
    }
    return new Spread(sequence, shardShift, disks, next);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Spread that
        && sequence == that.sequence
        && shardShift == that.shardShift
        && disks.equals(that.disks)
        && Arrays.equals(shards, that.shards);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(sequence) * 31 + Arrays.hashCode(shards);
  }

  @Override
  public String toString() {
    return sequence + " " + disks + " " + Arrays.toString(shards);
  }
}
