package io.ashlar.runtime;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.ExtentVersions;
import io.ashlar.store.ReplicaStore.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Changed block tracking: lists, page by page, where a snapshot has data or differs from an older
 * one. It compares versions and reads no data. Loop thread only.
 */
public final class SnapshotBlocks {
  private static final int EXTENTS_IN_PAGE = 512;

  /** First block and number of blocks. */
  public record Range(long first, long count) {}

  /**
   * @param nextBlock where the next page begins; -1 if this was the last one
   */
  public record Page(List<Range> ranges, long nextBlock) {}

  private final ReplicaStore store;
  private final int snapshot;
  private final Optional<Snapshot> base;
  private final Consumer<Optional<Page>> done;
  private final List<Range> ranges = new ArrayList<>();
  private ExtentVersions extents;
  private int next;

  private SnapshotBlocks(
      ReplicaStore store, int snapshot, Optional<Snapshot> base, Consumer<Optional<Page>> done) {
    this.store = store;
    this.snapshot = snapshot;
    this.base = base;
    this.done = done;
  }

  /**
   * @param base to compare with; none: everything that holds data. If it was deleted, the holes of
   *     extents that have changed since are listed too
   * @param done empty: this copy cannot tell
   */
  public static void list(
      ReplicaStore store,
      int snapshot,
      Optional<Snapshot> base,
      long fromBlock,
      Consumer<Optional<Page>> done) {
    SnapshotBlocks blocks = new SnapshotBlocks(store, snapshot, base, done);
    long above = base.map(Snapshot::version).orElse(Version.NONE);
    store.extentsAbove(above, fromBlock / EXTENT_BLOCKS, EXTENTS_IN_PAGE, blocks::listed);
  }

  private void listed(Result result, ExtentVersions found) {
    if (result != Result.OK) {
      done.accept(Optional.empty());
      return;
    }
    extents = found;
    nextExtent();
  }

  private void nextExtent() {
    if (next == extents.extents().length) {
      boolean last = next < EXTENTS_IN_PAGE;
      long behind = last ? -1 : (extents.extents()[next - 1] + 1) * EXTENT_BLOCKS;
      done.accept(Optional.of(new Page(ranges, behind)));
      return;
    }
    long first = extents.extents()[next++] * EXTENT_BLOCKS;
    long end = Blocks.blocksIn(store.meta().sizeBytes());
    int count = (int) Math.min(EXTENT_BLOCKS, end - first);
    if (count <= 0) {
      nextExtent();
      return;
    }
    store.peek(
        Address.of(snapshot, first),
        count,
        (result, its) -> {
          if (result != Result.OK) {
            done.accept(Optional.empty());
          } else if (base.isEmpty()) {
            add(first, its, null);
          } else {
            compare(first, count, its);
          }
        });
  }

  private void compare(long first, int count, BlockRun its) {
    store.peek(
        Address.of(base.get().number(), first),
        count,
        (result, older) -> {
          if (result == Result.OK) {
            add(first, its, older);
          } else if (result == Result.GONE && !store.snapshots().contains(base.get())) {
            addSinceDeleted(first, its);
          } else {
            done.accept(Optional.empty());
          }
        });
  }

  private void add(long first, BlockRun its, BlockRun olderOrNull) {
    for (int i = 0; i < its.count(); i++) {
      long before = olderOrNull == null ? Version.NONE : versionOfData(olderOrNull, i);
      // Two unknown versions may differ.
      if (versionOfData(its, i) != before || its.kinds()[i] == BlockKind.CORRUPT) {
        add(first + i);
      }
    }
    nextExtent();
  }

  /**
   * Data that is no newer than the base is the base's. A hole may have been trimmed since: its
   * tombstone expires, and only the extent's version remains.
   */
  private void addSinceDeleted(long first, BlockRun its) {
    for (int i = 0; i < its.count(); i++) {
      if (its.kinds()[i] != BlockKind.DATA || its.versions()[i] > base.get().version()) {
        add(first + i);
      }
    }
    nextExtent();
  }

  /** What is lost counts as data: it will be what it was once it is repaired. */
  private static long versionOfData(BlockRun run, int i) {
    return switch (run.kinds()[i]) {
      case DATA -> run.versions()[i];
      case CORRUPT -> Long.MAX_VALUE;
      case TOMBSTONE, UNMAPPED -> Version.NONE;
    };
  }

  private void add(long block) {
    Range last = ranges.isEmpty() ? null : ranges.getLast();
    if (last != null && last.first + last.count == block) {
      ranges.set(ranges.size() - 1, new Range(last.first, last.count + 1));
    } else {
      ranges.add(new Range(block, 1));
    }
  }
}
