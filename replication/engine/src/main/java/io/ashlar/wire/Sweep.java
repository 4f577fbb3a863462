package io.ashlar.wire;

import io.ashlar.model.BlockPositions;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.ExtentLayers;
import io.ashlar.model.ResyncMarks;
import io.ashlar.model.Snapshot;
import java.util.List;

/** The messages of a resumable resync; see docs/internals/protocol.md. */
public sealed interface Sweep extends Message {

  /** Fenced like a {@link Message.Ordered}. */
  sealed interface Request extends Sweep {
    int epoch();
  }

  /**
   * Opens an attempt in which the target has all snapshots from the start. The response is {@link
   * Message.Begun}.
   *
   * @param token the progress of attempts below this is void
   */
  record Begin(
      long request,
      int epoch,
      long attempt,
      long lastInSync,
      long token,
      long sizeBytes,
      List<Snapshot> snapshots)
      implements Request {}

  /**
   * Lets the target copy one more part.
   *
   * @param extents the size of the part, in units of 256 KiB
   * @param confirmed progress that the target may store
   * @param nearMask by position, the sources in the target's zone
   */
  record Advance(
      long request,
      int epoch,
      long attempt,
      long liveFrom,
      int extents,
      ResyncMarks.Mark confirmed,
      List<Message.Source> sources,
      long nearMask)
      implements Request {}

  /**
   * The end of a part. It follows the responses to all earlier writes.
   *
   * @param cursor every extent below this is copied
   * @param receivedBytes the data that this attempt has transferred
   * @param doneBytes the same, or what a rebuild holds from all its attempts
   */
  record Advanced(long request, long cursor, long receivedBytes, long doneBytes, long leftBytes)
      implements Sweep {}

  record ListChanges(long request, int epoch, long aboveVersion, long fromExtent)
      implements Request {}

  /**
   * @param highest the page reflects no write above this version
   */
  record Changes(long request, long highest, ChangedExtents page, Sizes sizes) implements Sweep {}

  /**
   * A source's sizes, for estimates.
   *
   * @param allBlocks of the volume and its snapshots
   * @param blocksInPage the data near this page's changes
   * @param blocksBeyond the same for all later pages
   */
  record Sizes(long allBlocks, long bytesPerBlock, long blocksInPage, long blocksBeyond) {}

  /**
   * @param appliedBelow every in-sync replica is known to have the writes below this version
   */
  record Describe(long request, int epoch, long appliedBelow, long sinceVersion, long extent)
      implements Request {}

  /**
   * @param highest the layers reflect no write above this version
   * @param settledSnapshot the newest snapshot of which the source has every write
   */
  record Described(long request, long highest, int settledSnapshot, ExtentLayers layers)
      implements Sweep {}

  /**
   * Asks where a source stores blocks.
   *
   * @param extent of the volume, or its address in a snapshot
   * @param mask the wanted blocks
   */
  record Locate(long request, int epoch, long extent, long mask) implements Request {}

  /**
   * @param cachedExtents how many extents the source can serve in any order from its map cache
   */
  record Located(long request, int cachedExtents, BlockPositions positions) implements Sweep {}
}
