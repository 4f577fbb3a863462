package io.ashlar.protocol.comparison;

import io.ashlar.model.ComparisonProgress;
import io.ashlar.model.ComparisonProgress.Side;
import io.ashlar.model.ExtentLayers.Content;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import io.ashlar.wire.Sweep;
import java.util.ArrayList;
import java.util.List;

/** Compares the replicas' indexes of one extent block by block, in every view. Pure. */
final class ExtentTally {
  private final List<Sweep.Described> indexes;
  private final List<Content> contents;
  private final long[] missingMasks;
  private final boolean[] conflicting;

  /** A write in flight may have raised the extent's version on only some replicas. */
  private final boolean beingWritten;

  private ExtentTally(List<Sweep.Described> indexes, boolean beingWritten) {
    this.beingWritten = beingWritten;
    this.indexes = indexes;
    this.contents = indexes.stream().map(it -> it.layers().current()).toList();
    this.missingMasks = new long[indexes.size()];
    this.conflicting = new boolean[indexes.size()];
  }

  /**
   * The counts of this extent alone.
   *
   * @param indexes in the order of the replicas
   * @param snapshots oldest first, each complete on every replica
   * @param writtenMask the blocks with a write that some of the indexes may not show yet
   */
  static ComparisonProgress of(
      List<Long> replicas,
      List<Sweep.Described> indexes,
      List<Snapshot> snapshots,
      long writtenMask) {
    ExtentTally tally = new ExtentTally(indexes, writtenMask != 0);
    long inVolume = tally.compareView(~writtenMask);
    long inAnyView = inVolume;
    for (Snapshot snapshot : snapshots.reversed()) {
      tally.contents.forEach(content -> content.rewindTo(snapshot));
      inAnyView |= tally.compareView(-1L);
    }
    List<Side> sides = new ArrayList<>();
    for (int i = 0; i < replicas.size(); i++) {
      sides.add(
          new Side(replicas.get(i), Long.bitCount(tally.missingMasks[i]), tally.conflicting[i]));
    }
    return new ComparisonProgress(
        0, 0, sides, Long.bitCount(inAnyView), Long.bitCount(inVolume), 0);
  }

  /** Returns the blocks of the mask that differ. */
  private long compareView(long mask) {
    long differing = 0;
    for (Content other : contents) {
      differing |= contents.getFirst().differences(other) & mask;
    }
    for (long left = differing; left != 0; left &= left - 1) {
      compareBlock(Long.numberOfTrailingZeros(left));
    }
    return differing;
  }

  private void compareBlock(int block) {
    for (int side = 0; side < contents.size(); side++) {
      Content own = contents.get(side);
      for (int peer = 0; peer < contents.size(); peer++) {
        Content other = contents.get(peer);
        long version = other.version(block);
        if (version > own.version(block)
            || (version == own.version(block) && other.crc(block) != own.crc(block))) {
          conflicting[side] |= version <= indexes.get(side).highest();
          if (own.version(block) == Version.NONE) {
            blameHole(side, peer, block, version);
          } else {
            missingMasks[side] |= 1L << block;
          }
        }
      }
    }
  }

  /**
   * A discard leaves no version in its blocks, so only the extents' versions tell a missed write
   * from a discard that the other replica has missed. If they are equal, it can be either.
   */
  private void blameHole(int withHole, int withData, int block, long dataVersion) {
    long holeExtent = indexes.get(withHole).layers().version();
    long dataExtent = beingWritten ? holeExtent : indexes.get(withData).layers().version();
    // A clone's extent has no version for what it inherits, or for a discard in its source.
    boolean inherited = indexes.get(withData).layers().version() < dataVersion;
    boolean mayBeDiscard = (inherited || holeExtent > dataVersion) && holeExtent >= dataExtent;
    if (mayBeDiscard) {
      missingMasks[withData] |= 1L << block;
    }
    if (!mayBeDiscard || holeExtent == dataExtent) {
      missingMasks[withHole] |= 1L << block;
    }
  }
}
