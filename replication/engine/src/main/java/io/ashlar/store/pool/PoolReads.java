package io.ashlar.store.pool;

import io.ashlar.block.BlockRun;
import io.ashlar.block.Runs;
import io.ashlar.block.TailEntry;
import io.ashlar.model.BlockPositions;
import io.ashlar.model.Blocks;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.ExtentLayers;
import io.ashlar.model.Version;
import io.ashlar.store.FanIn;
import io.ashlar.store.Layers;
import io.ashlar.store.ReplicaStore.ExtentVersions;
import io.ashlar.store.ReplicaStore.ExtentsCallback;
import io.ashlar.store.ReplicaStore.ReadCallback;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.ReplicaStore.TailCallback;
import io.ashlar.store.UnderWay;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Scatter-gather reads and scans over a replica's disks. Tracks them, so that a shard move never
 * drops data under a reader. Loop thread only.
 */
final class PoolReads {
  /** A read or peek of one part. */
  interface PartRead {
    void at(Part part, long firstBlock, int count, ReadCallback done);
  }

  private final DiskPool pool;
  private final ReplicaParts parts;
  private final ShardRouter router;
  private final UnderWay underWay = new UnderWay();
  private int damagedTurn;

  PoolReads(DiskPool pool, ReplicaParts parts, ShardRouter router) {
    this.pool = pool;
    this.parts = parts;
    this.router = router;
  }

  /** Runs the task once all earlier reads have completed. */
  void afterPending(Runnable task) {
    underWay.afterThese(task);
  }

  void read(long firstBlock, int count, PartRead look, ReadCallback done) {
    List<DiskRange> ranges = router.split(firstBlock, firstBlock + count);
    if (ranges.size() == 1) {
      readRange(ranges.getFirst(), look, done);
      return;
    }
    BlockRun[] found = new BlockRun[ranges.size()];
    FanIn all = new FanIn(ranges.size(), result -> join(result, found, done));
    for (int i = 0; i < found.length; i++) {
      int index = i;
      readRange(
          ranges.get(i),
          look,
          (result, run) -> {
            found[index] = run;
            all.done(result);
          });
    }
  }

  private void readRange(DiskRange range, PartRead look, ReadCallback done) {
    query(
        range,
        (part, then) -> look.at(part, range.first(), range.count(), then::accept),
        () -> Runs.unmapped(range.first(), range.count()),
        done::done);
  }

  /** A page ends where the next disk's shards begin. */
  void changes(long version, long fromExtent, BiConsumer<Result, ChangedExtents> done) {
    long firstBlock = Math.min(fromExtent, ChangedExtents.END - 1) << Blocks.EXTENT_SHIFT;
    List<DiskRange> all = router.split(firstBlock, ChangedExtents.END << Blocks.EXTENT_SHIFT);
    List<DiskRange> placed = all.stream().filter(DiskRange::placed).toList();
    DiskRange range = (placed.isEmpty() ? all : placed).getFirst();
    long end = Blocks.extentOf(range.end());
    long next = placed.size() > 1 ? Blocks.extentOf(placed.get(1).first()) : ChangedExtents.END;
    query(
        range,
        (part, then) -> part.changes(version, Blocks.extentOf(range.first()), end, then),
        () -> new ChangedExtents(List.of(), end),
        (result, page) ->
            done.accept(
                result,
                result == Result.OK && page.end() == end
                    ? new ChangedExtents(page.ranges(), next)
                    : page));
  }

  void layers(long extent, long sinceVersion, BiConsumer<Result, ExtentLayers> done) {
    long first = extent << Blocks.EXTENT_SHIFT;
    query(
        router.split(first, first + 1).getFirst(),
        (part, then) -> part.layers(extent, sinceVersion, then),
        () -> Layers.withoutSnapshots(Version.NONE, Runs.unmapped(first, 1)),
        done);
  }

  void positions(long firstBlock, BiConsumer<Result, BlockPositions> done) {
    query(
        router.split(firstBlock, firstBlock + 1).getFirst(),
        (part, then) -> part.positions(firstBlock, then),
        BlockPositions::none,
        done);
  }

  /** Queries the part that owns a range. */
  private <T> void query(
      DiskRange range,
      BiConsumer<Part, BiConsumer<Result, T>> query,
      Supplier<T> ifUnallocated,
      BiConsumer<Result, T> done) {
    if (range.disk() != null && parts.has(range.disk())) {
      Runnable over = range.disk().track();
      Runnable read = underWay.begin();
      query.accept(
          parts.on(range.disk()),
          (result, found) -> {
            done.accept(pool.observe(range.disk(), result), found);
            read.run();
            over.run();
          });
    } else if (range.placed()) {
      pool.later(() -> done.accept(parts.missingDiskResult(), null));
    } else {
      pool.later(() -> done.accept(Result.OK, ifUnallocated.get()));
    }
  }

  private void join(Result result, BlockRun[] found, ReadCallback done) {
    if (result != Result.OK) {
      for (BlockRun run : found) {
        if (run != null) {
          run.release();
        }
      }
      done.done(result, null);
      return;
    }
    BlockRun whole = found[0];
    for (int i = 1; i < found.length; i++) {
      whole = Runs.join(whole, found[i], pool.payloads());
    }
    done.done(Result.OK, whole);
  }

  /** An incomplete replica reports its remaining shards. */
  void above(long version, TailCallback done) {
    List<TailEntry> tail = new ArrayList<>();
    Runnable over = underWay.begin();
    ShardRouter asked = new ShardRouter(); // a shard may move between two disks' responses
    asked.update(router.spread(), parts.disks());
    parts.onAll(
        (part, partDone) ->
            part.above(
                version,
                (result, found) -> {
                  found.forEach(entry -> addOwn(asked, part, entry, tail));
                  partDone.done(result);
                }),
        result -> {
          tail.sort(Comparator.comparingLong(TailEntry::firstBlock));
          done.done(result == Result.GONE ? Result.OK : result, tail);
          over.run();
        });
  }

  /** Ignores partial copies and leftovers of moves. */
  private void addOwn(ShardRouter asked, Part part, TailEntry entry, List<TailEntry> tail) {
    for (DiskRange range : asked.split(entry.firstBlock(), entry.endBlock())) {
      if (parts.on(range.disk()) == part) {
        long later = entry.tombstone() ? 0 : range.first() - entry.firstBlock();
        tail.add(
            new TailEntry(
                range.first(), range.count(), entry.version() + later, entry.tombstone()));
      }
    }
  }

  long highestVersion() {
    long highest = 0;
    for (Part part : parts.all()) {
      highest = Math.max(highest, part.highestVersion());
    }
    return highest;
  }

  /** May include extents left by moved shards, which only costs an extra comparison. */
  void extentsAbove(long version, long fromExtent, int limit, ExtentsCallback done) {
    TreeMap<Long, Long> found = new TreeMap<>();
    Runnable over = underWay.begin();
    parts.onAll(
        (part, partDone) ->
            part.extentsAbove(
                version,
                fromExtent,
                limit,
                (result, some) -> {
                  for (int i = 0; some != null && i < some.extents().length; i++) {
                    found.merge(some.extents()[i], some.versions()[i], Math::max);
                  }
                  partDone.done(result);
                }),
        result -> {
          boolean good = result == Result.OK || result == Result.GONE;
          done.done(good ? Result.OK : result, good ? first(limit, found) : null);
          over.run();
        });
  }

  /** The lowest extents overall are among each part's lowest. */
  private static ExtentVersions first(int limit, Map<Long, Long> found) {
    return new ExtentVersions(
        found.keySet().stream().limit(limit).mapToLong(Long::longValue).toArray(),
        found.values().stream().limit(limit).mapToLong(Long::longValue).toArray());
  }

  /** Round robin, so that one disk cannot starve the others' repairs. */
  OptionalLong damagedExtent() {
    List<Part> all = List.copyOf(parts.all());
    for (int i = 0; i < all.size(); i++) {
      OptionalLong found = all.get(Math.floorMod(damagedTurn++, all.size())).damagedExtent();
      if (found.isPresent()) {
        return found;
      }
    }
    return OptionalLong.empty();
  }

  List<Long> corruptBlocks() {
    return parts.all().stream()
        .flatMap(part -> part.corruptBlocks().stream())
        .distinct()
        .sorted()
        .toList();
  }

  /** A moving shard counts twice. */
  long mappedBlocks() {
    return parts.all().stream().mapToLong(Part::mappedBlocks).sum();
  }

  /** A moving shard counts twice. */
  long storedBytes() {
    return parts.all().stream().mapToLong(Part::storedBytes).sum();
  }
}
