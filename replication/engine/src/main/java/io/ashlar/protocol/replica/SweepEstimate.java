package io.ashlar.protocol.replica;

import io.ashlar.wire.Sweep;

/**
 * Estimates the bytes that a sweep has left. For a rebuild that is what the source holds beyond the
 * target. Counting the changed blocks of a catch-up would read every leaf twice, so they are
 * extrapolated from the extents copied so far, each weighted by the data near it.
 */
final class SweepEstimate {
  private Sweep.Sizes source = new Sweep.Sizes(0, 0, 0, 0);
  private double weightDone;
  private double weightListed;
  private double weightUnlisted;

  /**
   * Notes a source's page, and returns the weight of one extent.
   *
   * @param taken the extents that will be copied before the next page is listed
   */
  double listed(Sweep.Sizes sizes, long extentsInPage, long taken) {
    double weight =
        Math.max(1, (double) sizes.blocksInPage() / Math.max(1, Math.max(extentsInPage, taken)));
    source = sizes;
    weightListed += weight * taken;
    weightUnlisted = sizes.blocksBeyond() + weight * Math.max(0, extentsInPage - taken);
    return weight;
  }

  void copied(double weight) {
    weightDone += weight;
  }

  long bytesOf(long blocks) {
    return blocks * source.bytesPerBlock();
  }

  /**
   * @param deferredBlocks what the extents that count as copied still lack
   */
  long leftBytes(long ownBlocks, long receivedBytes, long deferredBlocks, boolean rebuild) {
    long missing = bytesOf(Math.max(0, source.allBlocks() - ownBlocks));
    if ((rebuild && missing > 0) || weightDone == 0) {
      return missing;
    }
    double weightLeft = weightListed - weightDone + weightUnlisted;
    long deferred = bytesOf(deferredBlocks);
    return Math.max(
        missing, deferred + (long) ((receivedBytes + deferred) / weightDone * weightLeft));
  }
}
