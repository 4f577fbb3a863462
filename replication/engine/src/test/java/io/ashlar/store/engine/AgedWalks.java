package io.ashlar.store.engine;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static io.ashlar.model.Invariants.check;

import io.ashlar.env.Link;
import io.ashlar.model.Address;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.ExtentLayers;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import io.ashlar.protocol.Allowance;
import io.ashlar.protocol.ReplicaSession;
import io.ashlar.protocol.replica.ResyncSource;
import io.ashlar.runtime.SnapshotBlocks;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.map.NodeWord;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.schedule.IoClass;
import io.ashlar.store.schedule.IoOwner;
import io.ashlar.wire.Comparison;
import io.ashlar.wire.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongPredicate;

/**
 * Counts the requests and the memory of whatever walks an aged volume, from an empty cache. Each is
 * compared with the index pages and blocks that it must read, at one request for each. Copies go in
 * address order, which is their worst case.
 */
final class AgedWalks {
  /** The extents that a resync copies at once. */
  private static final int DEPTH = 16;

  /**
   * @param needed index pages and blocks
   * @param cacheBytes the most that the map cache held
   * @param heapBytes the most that the store took besides
   */
  record Cost(
      String walk,
      long requests,
      long needed,
      double diskSeconds,
      long cacheBytes,
      long heapBytes,
      String causes) {
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%s: %d requests, %.2f for each page or block needed, %.1f s of disk time; cache %.1f"
              + " MiB, heap %.1f MiB%n  requests/KiB: %s",
          walk,
          requests,
          (double) requests / needed,
          diskSeconds,
          cacheBytes / 1048576.0,
          heapBytes / 1048576.0,
          causes);
    }
  }

  private final AgedRig rig;
  private long needed;
  private long cacheBytes;
  private long heapBytes;
  private long busyBefore;
  private int running;

  AgedWalks(AgedRig rig) {
    this.rig = rig;
  }

  private LogReplica volume() {
    return rig.volume(0);
  }

  private long extents() {
    return rig.blocks / EXTENT_BLOCKS;
  }

  Cost measure(String walk) {
    rig.settle();
    switch (walk) {
      case "rebuild" -> resync(Version.NONE);
      case "resync" -> resync(snapshot(-2).version());
      case "compare" -> compare();
      case "backup" -> backUp(Optional.empty());
      case "increment" -> backUp(Optional.of(snapshot(-2)));
      case "expire" -> delete(0);
      case "merge" -> delete(rig.snapshots.size() / 2);
      case "crash" -> crash();
      default -> throw new IllegalArgumentException("Unknown phase: " + walk);
    }
    sample();
    return new Cost(
        walk,
        rig.causes.requests(),
        needed,
        (rig.disk.busyNanos() - busyBefore) / 1e9,
        cacheBytes,
        heapBytes,
        rig.causes.describe((double) needed));
  }

  /** Counted from the end. */
  private Snapshot snapshot(int index) {
    return rig.snapshots.get(rig.snapshots.size() + index);
  }

  private VolumeMap mapOf(Snapshot snapshot) {
    return volume().content().map(snapshot.number());
  }

  private void begin() {
    rig.settle();
    rig.restart();
    rig.causes.reset();
    busyBefore = rig.disk.busyNanos();
    sampleOften();
  }

  private void sampleOften() {
    sample();
    rig.events.after(AgedRig.SECOND, this::sampleOften);
  }

  private void sample() {
    cacheBytes = Math.max(cacheBytes, rig.store.activity().mapBytes());
    heapBytes = Math.max(heapBytes, rig.store.heapBytes());
  }

  /** Adds the stored leaves of these extents, and their interior pages, to what is needed. */
  private void needPages(VolumeMap map, LongPredicate extents) {
    long lastMid = -1;
    for (long extent = 0; extent < extents(); extent++) {
      if (extents.test(extent)) {
        loadInterior(map, extent);
        long mid = VolumeMap.midOf(extent);
        needed += mid != lastMid && NodeWord.isNode(map.midWord(extent)) ? 1 : 0;
        needed += NodeWord.isNode(map.leafWord(extent)) ? 1 : 0;
        lastMid = mid;
      }
    }
  }

  private void loadInterior(VolumeMap map, long extent) {
    rig.await(done ->
        rig.store
            .cache()
            .holdMid(
                map,
                VolumeMap.midOf(extent),
                hold -> {
                  hold.release();
                  done.done(Result.OK);
                }));
  }

  private LongPredicate changedSince(long version) {
    long[] changed = new long[(int) extents()];
    VolumeMap map = volume().content().map();
    for (int extent = 0; extent < changed.length; extent++) {
      loadInterior(map, extent);
      changed[extent] = map.extentVersion(extent);
    }
    return extent -> changed[(int) extent] > version;
  }

  private void needPagesSince(long version) {
    rig.restart(); // stores the dirty pages
    LongPredicate changed = changedSince(version);
    needPages(volume().content().map(), changed);
    for (Snapshot snapshot : rig.snapshots) {
      if (snapshot.version() >= version) {
        needPages(mapOf(snapshot), changed);
      }
    }
  }

  /** The source's part: lists the changes, describes each extent, and reads the newer blocks. */
  private void resync(long base) {
    needPagesSince(base);
    begin();
    for (long next = 0; next != ChangedExtents.END; ) {
      List<ChangedExtents> page = new ArrayList<>();
      volume().changes(base, next, (_, found) -> page.add(found));
      rig.runUntil(() -> !page.isEmpty());
      for (long extent : page.getFirst().extentsWithData().toArray()) {
        rig.runUntil(() -> running < DEPTH);
        running++;
        volume().layers(extent, base, (_, layers) -> readLayers(extent, layers, base));
      }
      next = page.getFirst().end();
    }
    rig.runUntil(() -> running == 0);
  }

  private void readLayers(long extent, ExtentLayers layers, long base) {
    for (ExtentLayers.Layer layer : layers.layers()) {
      int from = -1;
      for (int i = 0; i <= EXTENT_BLOCKS; i++) {
        boolean wanted =
            i < EXTENT_BLOCKS && (layer.dataMask() >>> i & 1) != 0 && layer.versions()[i] > base;
        if (wanted && from < 0) {
          from = i;
        } else if (!wanted && from >= 0) {
          read(layer.snapshot(), extent * EXTENT_BLOCKS + from, i - from, IoClass.RESYNC);
          from = -1;
        }
      }
    }
    running--;
  }

  private void read(int snapshot, long first, int count, IoClass ioClass) {
    needed += count;
    running++;
    volume()
        .read(
            Address.of(snapshot, first),
            count,
            IoOwner.of(ioClass),
            (result, run) -> {
              check(result == Result.OK, "Read returned %s", result);
              run.release();
              running--;
            });
  }

  private void compare() {
    needPagesSince(Version.NONE);
    begin();
    List<Long> ends = new ArrayList<>(List.of(0L));
    Link<Message> link =
        new Link<>() {
          @Override
          public void send(Message response) {
            ends.add(((Comparison.Compared) response).end());
          }

          @Override
          public void close() {}
        };
    ResyncSource source = new ResyncSource(null, volume(), null);
    ReplicaSession session = new ReplicaSession(link, volume(), null, new Allowance());
    while (ends.getLast() < extents()) {
      long from = ends.getLast();
      source.compare(
          session,
          new Comparison.Compare(1, 1, from, Comparison.Compare.EXTENTS_MAX, rig.snapshots));
      rig.runUntil(() -> ends.getLast() > from);
    }
  }

  /** Lists the newest snapshot completely, as a backup's window does, and then reads it. */
  private void backUp(Optional<Snapshot> base) {
    int number = snapshot(-1).number();
    if (base.isPresent()) {
      needPagesSince(base.get().version());
    } else {
      rig.restart();
      needPages(volume().content().map(), _ -> true);
      needPages(mapOf(snapshot(-1)), _ -> true);
    }
    begin();
    List<SnapshotBlocks.Range> ranges = new ArrayList<>();
    for (long next = 0; next >= 0; ) {
      List<SnapshotBlocks.Page> page = new ArrayList<>();
      SnapshotBlocks.list(volume(), number, base, next, it -> page.add(it.orElseThrow()));
      rig.runUntil(() -> !page.isEmpty());
      ranges.addAll(page.getFirst().ranges());
      next = page.getFirst().nextBlock();
    }
    for (SnapshotBlocks.Range range : ranges) {
      for (long at = 0; at < range.count(); at += EXTENT_BLOCKS) {
        rig.runUntil(() -> running < DEPTH);
        int count = (int) Math.min(EXTENT_BLOCKS, range.count() - at);
        read(number, range.first() + at, count, IoClass.COPY);
      }
    }
    rig.runUntil(() -> running == 0);
  }

  /** A snapshot that is not the oldest is merged into the leaves of the one before. */
  private void delete(int index) {
    rig.restart();
    VolumeMap map = mapOf(rig.snapshots.get(index));
    needPages(map, _ -> true);
    if (index > 0) {
      needPages(
          mapOf(rig.snapshots.get(index - 1)),
          extent -> {
            loadInterior(map, extent);
            return map.holdsData(extent);
          });
    }
    begin();
    rig.snapshots.remove(index);
    rig.await(done -> volume().keepSnapshots(List.copyOf(rig.snapshots), done));
    rig.runUntil(() -> !volume().isFolding() && rig.store.deadNodes() == 0);
  }

  /** Kills the store late in a checkpoint interval. A replay needs the pages that it loaded. */
  private void crash() {
    long interval = 0;
    for (int i = 0; i < 2; i++) {
      long checkpoints = rig.store.counters().checkpoints();
      for (interval = 0; rig.store.counters().checkpoints() == checkpoints; interval += 64) {
        rig.load(64, 0);
      }
    }
    long misses = rig.store.activity().mapMisses();
    rig.load(interval * 3 / 4, 0);
    needed = Math.max(1, rig.store.activity().mapMisses() - misses);
    rig.causes.reset();
    busyBefore = rig.disk.busyNanos();
    rig.open();
  }
}
