package io.ashlar.store.recovery;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.model.Blocks;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.NodeWord;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.recovery.LogMerge.Replayed;
import io.ashlar.store.replica.ReplicaContent;
import io.ashlar.store.segment.Segments;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Feeds the log to the block maps in bounded memory: prefetches index pages for a window of
 * entries, and adopts the leaves that the previous process flushed. Blocks the opening thread.
 */
final class LogReplay {
  private static final int WINDOW_ENTRIES = 16_384;

  private final Segments segments;
  private final MapCache cache;
  private final Map<Integer, ReplicaContent> contents;
  private final Consumer<Replayed> apply;
  private long lastLsn;
  private int entries;

  LogReplay(
      Segments segments,
      MapCache cache,
      Map<Integer, ReplicaContent> contents,
      Consumer<Replayed> apply) {
    this.segments = segments;
    this.cache = cache;
    this.contents = contents;
    this.apply = apply;
  }

  /** Of the last batch; 0 if there was none. */
  long lastLsn() {
    return lastLsn;
  }

  /** The entries applied, which excludes index pages and checkpoint records. */
  int entries() {
    return entries;
  }

  void run(LogMerge log) {
    List<Replayed> batch = log.nextBatch();
    while (!batch.isEmpty()) {
      List<List<Replayed>> window = new ArrayList<>();
      MapCache.Wanted wanted = cache.wanted();
      int count = 0;
      do {
        batch.forEach(each -> addPrefetch(wanted, each.placed().entry()));
        window.add(batch);
        count += batch.size();
        batch = log.nextBatch();
      } while (!batch.isEmpty() && count < WINDOW_ENTRIES && !wanted.isFull());
      Hold prefetched = cache.holdNow(wanted);
      window.forEach(this::replay);
      prefetched.release();
    }
  }

  /** Prefetches the entry's map, and the snapshot map that receives the replaced block. */
  private void addPrefetch(MapCache.Wanted wanted, LogEntry entry) {
    VolumeMap map = entry.isBlock() ? mapOf(entry) : null;
    if (map == null || contents.get(entry.replica()).buffersInReplay(entry)) {
      return;
    }
    long extent = entry.block() >>> Blocks.EXTENT_SHIFT;
    wanted.add(map, extent);
    if (!entry.flag()) { // a move replaces nothing
      contents
          .get(entry.replica())
          .snapshots()
          .newest()
          .ifPresent(kept -> wanted.add(kept.map, extent));
    }
  }

  /** Null if it was deleted. */
  private VolumeMap mapOf(LogEntry entry) {
    ReplicaContent content = contents.get(entry.replica());
    return content == null ? null : content.map(entry.snapshot());
  }

  private void replay(List<Replayed> batch) {
    lastLsn = batch.getFirst().placed().lsn();
    switch (batch.getFirst().placed().entry().kind()) {
      case CHECKPOINT -> {}
      case NODE -> adopt(batch.stream().filter(it -> isDirtyLeaf(it.placed().entry())).toList());
      default -> {
        batch.forEach(apply);
        entries += batch.size();
      }
    }
  }

  private boolean isDirtyLeaf(LogEntry page) {
    VolumeMap map = mapOf(page);
    return !page.flag() && map != null && cache.isDirty(map, page.block());
  }

  private void adopt(List<Replayed> leaves) {
    cache.adoptNow(
        leaves.stream().map(it -> mapOf(it.placed().entry())).toList(),
        leaves.stream().mapToLong(it -> it.placed().entry().block()).toArray(),
        leaves.stream().mapToLong(this::location).toArray());
  }

  private long location(Replayed leaf) {
    LogEntry entry = leaf.placed().entry();
    int offset = (int) entry.count();
    long page = segments.pageNumber(leaf.segment(), leaf.placed().page() + offset / PAGE_BYTES);
    return NodeWord.of(page, offset % PAGE_BYTES, entry.storedBytes(), 0);
  }
}
