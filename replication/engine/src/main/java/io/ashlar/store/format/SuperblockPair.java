package io.ashlar.store.format;

import static io.ashlar.store.format.Format.PAGE_BYTES;
import static io.ashlar.store.format.Format.SUPERBLOCK_A_OFFSET;
import static io.ashlar.store.format.Format.SUPERBLOCK_B_OFFSET;

import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.store.StoreOpenException;
import io.ashlar.store.map.Place;
import java.io.IOException;

/**
 * Reads and alternately writes the two superblock copies. Invariant: an update never overwrites the
 * current copy. Blocks the calling thread.
 */
public final class SuperblockPair {
  /** Classifies the start of a disk. */
  public enum State {
    /** Zeros, or a format that was interrupted before anything could be stored. */
    BLANK,
    FORMATTED,
    FOREIGN,
    DAMAGED
  }

  private final Disk disk;
  private final PayloadPool pool;
  private final State state;
  private final Superblock current;
  private final boolean currentIsA;
  private final int checksum;
  private final boolean bothIntact;

  private SuperblockPair(
      Disk disk,
      PayloadPool pool,
      State state,
      Superblock current,
      boolean currentIsA,
      int checksum,
      boolean bothIntact) {
    this.disk = disk;
    this.pool = pool;
    this.state = state;
    this.current = current;
    this.currentIsA = currentIsA;
    this.checksum = checksum;
    this.bothIntact = bothIntact;
  }

  /** Reads both copies without rejecting blank, foreign or corrupt disks. */
  public static SuperblockPair probe(Disk disk, PayloadPool pool) throws IOException {
    if (disk.sizeBytes() < Format.DATA_OFFSET) {
      throw new StoreOpenException(
          "the disk is too small (%s bytes); enlarge it, or delete the file to have it"
              + " created again",
          disk.sizeBytes());
    }
    Payload a = pool.lease(PAGE_BYTES);
    Payload b = pool.lease(PAGE_BYTES);
    try {
      disk.readNow(SUPERBLOCK_A_OFFSET, a.view());
      disk.readNow(SUPERBLOCK_B_OFFSET, b.view());
      Superblock inA = Superblock.decode(a.view());
      Superblock inB = Superblock.decode(b.view());
      boolean useA = inA != null && (inB == null || inA.generation() > inB.generation());
      Superblock current = useA ? inA : inB;
      int checksum = Superblock.checksumIn((useA ? a : b).view());
      return new SuperblockPair(
          disk, pool, classify(a, b, current), current, useA, checksum, inA != null && inB != null);
    } finally {
      a.release();
      b.release();
    }
  }

  private static State classify(Payload a, Payload b, Superblock current) {
    if (current != null) {
      return State.FORMATTED;
    }
    boolean zeroA = Format.isZero(a.view(), 0, PAGE_BYTES);
    boolean zeroB = Format.isZero(b.view(), 0, PAGE_BYTES);
    boolean ours = Superblock.hasMagic(a.view()) || Superblock.hasMagic(b.view());
    // A is written and synced before B: as long as B is zero, nothing was ever stored.
    if (zeroB && (zeroA || Superblock.hasMagic(a.view()))) {
      return State.BLANK;
    }
    return ours ? State.DAMAGED : State.FOREIGN;
  }

  /** Reads both copies and rejects a disk that cannot be opened. */
  public static SuperblockPair read(Disk disk, PayloadPool pool) throws IOException {
    SuperblockPair pair = probe(disk, pool);
    switch (pair.state) {
      case BLANK -> throw new StoreOpenException("the disk is not formatted; check the path");
      case FOREIGN ->
          throw new StoreOpenException(
              "the disk starts with foreign data; if that data may be lost, zero the first"
                  + " and last MiB or use \"ashlar disk add --erase\"");
      case DAMAGED ->
          throw new StoreOpenException(
              "both superblocks are corrupt; to continue without its data, replace it with a blank"
                  + " disk, and volumes with replicas on other nodes are rebuilt");
      case FORMATTED -> pair.checkGeometry();
    }
    return pair;
  }

  public State state() {
    return state;
  }

  public Superblock current() {
    return current;
  }

  public boolean bothIntact() {
    return bothIntact;
  }

  public boolean currentIsA() {
    return currentIsA;
  }

  /** The checksum of the current copy. */
  public int checksum() {
    return checksum;
  }

  private void checkGeometry() throws StoreOpenException {
    int pages = current.segmentPages();
    if (pages < Format.SEGMENT_PAGES_MIN
        || pages > Format.SEGMENT_PAGES_MAX
        || current.segmentBytes() % PAGE_BYTES != 0
        || current.segmentCount() < Format.SEGMENTS_MIN) {
      throw new StoreOpenException(
          "invalid superblock geometry: segmentCount=%s segmentBytes=%s; the disk's"
              + " replicas must be rebuilt from other nodes",
          current.segmentCount(), current.segmentBytes());
    }
    if (current.segmentCount() > Place.REGIONS * Format.segmentCountMax(pages)) {
      throw new StoreOpenException(
          "the superblock geometry exceeds 64 TiB: segmentCount=%s segmentBytes=%s; the"
              + " disk's replicas must be rebuilt from other nodes",
          current.segmentCount(), current.segmentBytes());
    }
    if (current.usedBytes() > disk.sizeBytes()) {
      throw new StoreOpenException(
          "the disk has %s bytes but was formatted with %s, so it was truncated; if a"
              + " partition was shrunk, restore its size",
          disk.sizeBytes(), current.usedBytes());
    }
  }

  /** Overwrites the older copy, without a sync. */
  public void write(Superblock next) throws IOException {
    write(next, currentIsA ? SUPERBLOCK_B_OFFSET : SUPERBLOCK_A_OFFSET);
  }

  /** Writes a superblock at one of the two places, without a sync. */
  public void write(Superblock next, long offsetBytes) throws IOException {
    Payload page = pool.lease(PAGE_BYTES);
    page.view().put(0, new byte[PAGE_BYTES]);
    next.encode(page.view());
    disk.writeNow(offsetBytes, page.view());
    page.release();
  }
}
