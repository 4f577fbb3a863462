package io.ashlar.runtime;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Changed block tracking: lists, page by page, where a snapshot has data or differs from an older
 * one. It compares versions and reads no data. Loop thread only.
 */
public final class SnapshotBlocks {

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
  private final Deque<ChangedExtents.Range> unvisited = new ArrayDeque<>();
  private long nextBlock;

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
    store.changes(above, fromBlock / EXTENT_BLOCKS, blocks::listed);
  }

  private void listed(Result result, ChangedExtents found) {
    // The data of a deleted snapshot looks like holes.
    if (result != Result.OK
        || store.snapshots().stream().noneMatch(it -> it.number() == snapshot)) {
      done.accept(Optional.empty());
      return;
    }
    ChangedExtents page = found.below(Blocks.extentsIn(store.meta().sizeBytes()));
    boolean listsHoles = base.filter(it -> !store.snapshots().contains(it)).isPresent();
    page.ranges().stream().filter(range -> range.hasData() || listsHoles).forEach(unvisited::add);
    nextBlock = page.end() == ChangedExtents.END ? -1 : page.end() * EXTENT_BLOCKS;
    nextExtent();
  }

  private void nextExtent() {
    long end = Blocks.blocksIn(store.meta().sizeBytes());
    while (!unvisited.isEmpty() && !unvisited.peek().hasData()) {
      ChangedExtents.Range hole = unvisited.poll();
      addRange(hole.first() * EXTENT_BLOCKS, Math.min(end, hole.end() * EXTENT_BLOCKS));
    }
    if (unvisited.isEmpty()) {
      done.accept(Optional.of(new Page(ranges, nextBlock)));
      return;
    }
    ChangedExtents.Range next = unvisited.poll();
    if (next.end() > next.first() + 1) {
      unvisited.addFirst(next.within(next.first() + 1, next.end()));
    }
    long first = next.first() * EXTENT_BLOCKS;
    int count = (int) Math.min(EXTENT_BLOCKS, end - first);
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
    addRange(block, block + 1);
  }

  private void addRange(long block, long end) {
    Range last = ranges.isEmpty() ? null : ranges.getLast();
    if (last != null && last.first + last.count == block) {
      ranges.set(ranges.size() - 1, new Range(last.first, end - last.first));
    } else {
      ranges.add(new Range(block, end - block));
    }
  }
}
