package io.ashlar.store.engine;

import static io.ashlar.model.Invariants.require;

import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.model.NodeId;
import io.ashlar.store.DiskIdentity;
import io.ashlar.store.StoreOpenException;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.Superblock;
import io.ashlar.store.format.SuperblockPair;
import java.io.IOException;
import java.util.Optional;

/**
 * Identifies and formats disks. Invariant: only {@link #formatAnew} overwrites a disk that is not
 * blank. Blocks the calling thread, which needs exclusive use of the disk.
 */
public final class StoreFormat {
  /** Segment size for real disks. */
  public static final int SEGMENT_BYTES_DEFAULT = 64 << 20;

  private static final int PROBE_BYTES = 64 << 10;

  /**
   * The disk id in every batch and summary makes old content harmless. Wiping only spares the first
   * starts a search through it.
   */
  private static final int WIPED_SEGMENTS = 64;

  private StoreFormat() {}

  /** Smallest disk that can be formatted with segments of this size. */
  public static long diskBytesMin(int segmentBytes) {
    return Format.DATA_OFFSET + (long) Format.SEGMENTS_MIN * segmentBytes;
  }

  /** Identity of a formatted disk; empty if the disk is blank. */
  public static Optional<DiskIdentity> identify(Disk disk, PayloadPool pool) throws IOException {
    SuperblockPair pair = SuperblockPair.probe(disk, pool);
    return switch (pair.state()) {
      case BLANK -> Optional.empty();
      case FORMATTED, FOREIGN, DAMAGED ->
          Optional.of(SuperblockPair.read(disk, pool).current().identity());
    };
  }

  /** The generation of a formatted disk's newest intact superblock. */
  public static long generation(Disk disk, PayloadPool pool) throws IOException {
    return SuperblockPair.read(disk, pool).current().generation();
  }

  public static boolean hasBothSuperblocks(Disk disk, PayloadPool pool) throws IOException {
    return SuperblockPair.probe(disk, pool).bothIntact();
  }

  /**
   * Formats a blank disk, or accepts one of the same cluster, node and pool.
   *
   * @param identity for a blank disk; a formatted one keeps its disk id
   * @throws StoreOpenException if the disk holds anything else; it is left untouched
   */
  public static DiskIdentity formatIfBlank(
      Disk disk, PayloadPool pool, DiskIdentity identity, int segmentBytes) throws IOException {
    Optional<DiskIdentity> found = usable(disk, pool, identity, segmentBytes);
    if (found.isEmpty()) {
      format(disk, pool, identity, segmentBytes);
      return identity;
    }
    return found.get();
  }

  /**
   * A dry run of {@link #formatIfBlank}.
   *
   * @return the disk's identity, or empty if it is blank
   * @throws StoreOpenException if it would be refused
   */
  public static Optional<DiskIdentity> usable(
      Disk disk, PayloadPool pool, DiskIdentity wanted, int segmentBytes) throws IOException {
    Optional<DiskIdentity> found = identify(disk, pool);
    if (found.isEmpty()) {
      segmentCount(disk, segmentBytes);
      requireNoSignatures(disk, pool);
    } else if (!found.get().serves(wanted)) {
      throw new StoreOpenException(
          "the disk belongs to %s, but this is %s; %s",
          owner(found.get()), owner(wanted), remedy(found.get(), wanted));
    }
    return found;
  }

  /**
   * Gives a formatted disk to another node. A crash leaves either label, and a repetition completes
   * the change.
   */
  public static void relabel(Disk disk, PayloadPool pool, NodeId node) throws IOException {
    for (int copy = 0; copy < 2; copy++) {
      SuperblockPair pair = SuperblockPair.read(disk, pool);
      Superblock old = pair.current();
      DiskIdentity was = old.identity();
      pair.write(
          new Superblock(
              new DiskIdentity(was.cluster(), node, was.pool(), was.diskId()),
              old.generation() + 1,
              old.segmentBytes(),
              old.segmentCount(),
              old.checkpoint()));
      disk.syncNow();
    }
  }

  private static String remedy(DiskIdentity found, DiskIdentity wanted) {
    String restore =
        "if it is this node's disk, restore the original --node-id and state directory";
    if (!found.cluster().equals(wanted.cluster()) || found.node().equals(wanted.node())) {
      return restore;
    }
    return "to take it over with its replicas, run \"ashlar node adopt %s --on %s\"; %s"
        .formatted(found.node(), wanted.node(), restore);
  }

  private static String owner(DiskIdentity disk) {
    return "node %s (cluster %s, pool %s)".formatted(disk.node(), disk.cluster(), disk.pool());
  }

  /**
   * Formats a disk regardless of its content. Wipes signatures first, so that a crash leaves it
   * blank or formatted.
   *
   * @throws StoreOpenException if the disk is too small; it is left untouched
   */
  public static void formatAnew(
      Disk disk, PayloadPool pool, DiskIdentity identity, int segmentBytes) throws IOException {
    segmentCount(disk, segmentBytes);
    var zeros = pool.lease(PROBE_BYTES);
    try {
      zeros.view().put(0, new byte[PROBE_BYTES]);
      for (long at : signatures(disk)) {
        disk.writeNow(at, zeros.view().duplicate());
      }
      disk.syncNow();
    } finally {
      zeros.release();
    }
    format(disk, pool, identity, segmentBytes);
  }

  /**
   * Where signatures of file systems, partition tables and volume managers are, in pieces of {@link
   * #PROBE_BYTES}: the first and the last MiB.
   */
  private static long[] signatures(Disk disk) {
    int pieces = Math.toIntExact(Format.DATA_OFFSET / PROBE_BYTES);
    long end = disk.sizeBytes() & -Format.PAGE_BYTES;
    int last = (int) Math.min(pieces, (end - Format.DATA_OFFSET) / PROBE_BYTES);
    long[] places = new long[pieces + last];
    for (int i = 0; i < pieces; i++) {
      places[i] = (long) i * PROBE_BYTES;
    }
    for (int i = 0; i < last; i++) {
      places[pieces + i] = end - (long) (last - i) * PROBE_BYTES;
    }
    return places;
  }

  /** Of the first region. {@link LogStore#grow} adds the others. */
  private static int segmentCount(Disk disk, int segmentBytes) throws StoreOpenException {
    long count = (disk.sizeBytes() - Format.DATA_OFFSET) / segmentBytes;
    if (count < Format.SEGMENTS_MIN) {
      throw new StoreOpenException(
          "the disk is too small (%s bytes); enlarge it to at least %s bytes",
          disk.sizeBytes(), diskBytesMin(segmentBytes));
    }
    return (int) Math.min(count, Format.segmentCountMax(segmentBytes >>> Format.PAGE_SHIFT));
  }

  /**
   * Wipes the first segments, then writes superblocks A and B, syncing after each step. A disk with
   * B is completely formatted.
   */
  private static void format(Disk disk, PayloadPool pool, DiskIdentity identity, int segmentBytes)
      throws IOException {
    require(
        segmentBytes % Format.PAGE_BYTES == 0
            && segmentBytes >>> Format.PAGE_SHIFT >= Format.SEGMENT_PAGES_MIN
            && segmentBytes >>> Format.PAGE_SHIFT <= Format.SEGMENT_PAGES_MAX,
        "Invalid segment size %s: expected a multiple of 4096, at least 65536",
        segmentBytes);
    int count = segmentCount(disk, segmentBytes);
    Superblock superblock =
        new Superblock(identity, 1, segmentBytes, count, Superblock.Checkpoint.NONE);
    SuperblockPair pair = SuperblockPair.probe(disk, pool);
    wipeSegments(disk, pool, superblock);
    pair.write(superblock, Format.SUPERBLOCK_A_OFFSET);
    disk.syncNow();
    pair.write(superblock.withNextGeneration(), Format.SUPERBLOCK_B_OFFSET);
    disk.syncNow();
  }

  /** All signature areas must be zero, except for superblock A. */
  private static void requireNoSignatures(Disk disk, PayloadPool pool) throws IOException {
    var piece = pool.lease(PROBE_BYTES);
    try {
      for (long at : signatures(disk)) {
        disk.readNow(at, piece.view());
        int from = at == 0 ? Format.PAGE_BYTES : 0;
        checkZero(Format.isZero(piece.view(), from, PROBE_BYTES - from), at);
      }
    } finally {
      piece.release();
    }
  }

  private static void checkZero(boolean zero, long offset) throws StoreOpenException {
    if (!zero) {
      throw new StoreOpenException(
          "the disk holds foreign data near offset %s; if that data may be lost, zero"
              + " the first and last MiB or use \"ashlar disk add --erase\"",
          offset);
    }
  }

  private static void wipeSegments(Disk disk, PayloadPool pool, Superblock superblock)
      throws IOException {
    var zeros = pool.lease(Format.PAGE_BYTES);
    zeros.view().put(0, new byte[Format.PAGE_BYTES]);
    for (int i = 0; i < Math.min(WIPED_SEGMENTS, superblock.segmentCount()); i++) {
      long first = Format.DATA_OFFSET + (long) i * superblock.segmentBytes();
      disk.writeNow(first, zeros.view());
      disk.writeNow(first + superblock.segmentBytes() - Format.PAGE_BYTES, zeros.view());
    }
    disk.syncNow();
    zeros.release();
  }
}
