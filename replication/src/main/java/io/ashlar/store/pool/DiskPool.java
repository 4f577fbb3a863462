package io.ashlar.store.pool;

import static io.ashlar.model.Invariants.check;

import io.ashlar.block.PayloadPool;
import io.ashlar.env.Roster;
import io.ashlar.env.Roster.Known;
import io.ashlar.env.Timers;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Spread;
import io.ashlar.model.VolumeId;
import io.ashlar.store.LogReplica;
import io.ashlar.store.LogStore;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.StoreEngine;
import io.ashlar.store.StoreOpenException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The disks of a node as one engine. Each replica has its small state on every disk, and each of
 * its shards on one. A disk that fails takes its shards with it and nothing else: replicas that had
 * some there are not complete until an attempt made these anew from other copies.
 *
 * <p>Which disks are in use is kept in the {@link Roster}, and what is written without a disk
 * counts only once the roster is without it: so a disk that was left behind is known for it when it
 * is the only one that comes back. Loop thread only.
 */
public final class DiskPool implements StoreEngine {
  /** The largest number of disks in a pool. */
  public static final int DISKS_MAX = Spread.DISKS_MAX;

  private static final long CREATION_NANOS = 10_000_000L;

  private final List<PoolDisk> disks = new ArrayList<>();
  private final TreeMap<VolumeId, PoolReplica> replicas = new TreeMap<>();
  private final TreeSet<VolumeId> creating = new TreeSet<>();
  private final PayloadPool payloads;
  private final Timers timers;
  private final Roster roster;
  private final PoolOptions options;
  private Known kept;

  /** Until recovery ends, replicas may not have recorded that failed disks lost unsynced writes. */
  private boolean settled;

  private boolean keeping;
  private final ArrayDeque<Runnable> whenKept = new ArrayDeque<>();
  private Listener listener = volume -> {};
  private boolean closed;

  private DiskPool(PayloadPool payloads, Timers timers, Roster roster, PoolOptions options) {
    this.payloads = payloads;
    this.timers = timers;
    this.roster = roster;
    this.options = options;
  }

  /**
   * Takes ownership of the stores on success. Blocking.
   *
   * @throws StoreOpenException if missing disks may hold newer data, there are too many disks, or
   *     two have the same id
   */
  public static DiskPool open(
      List<LogStore> stores,
      PayloadPool payloads,
      Timers timers,
      Roster roster,
      PoolOptions options)
      throws IOException {
    DiskPool pool = new DiskPool(payloads, timers, roster, options);
    pool.take(stores);
    return pool;
  }

  private void take(List<LogStore> stores) throws IOException {
    for (LogStore store : stores) {
      PoolDisk disk = new PoolDisk(store);
      disks.add(disk);
      store.whenFailed(() -> diskFailed(disk));
    }
    List<Long> present = ids();
    OpeningChecks.refuseOddPools(present);
    Map<VolumeId, Map<PoolDisk, LogReplica>> found = new TreeMap<>();
    for (PoolDisk disk : disks) {
      for (LogReplica part : disk.store().replicas()) {
        found.computeIfAbsent(part.meta().volume(), v -> new LinkedHashMap<>()).put(disk, part);
      }
    }
    Optional<Known> known = roster.known();
    if (known.isEmpty()) {
      OpeningChecks.refuseHalfPools(found, present);
    }
    List<Long> stayed = new ArrayList<>(known.map(Known::disks).orElse(present));
    stayed.retainAll(present);
    if (stayed.isEmpty() && found.isEmpty() && known.isPresent()) {
      OpeningChecks.refuseToBeginAnew(known.get());
    }
    int epoch = Math.max(known.map(Known::epoch).orElse(0), OpeningChecks.highestEpoch(found));
    Known before = known.orElse(new Known(0, List.of()));
    kept = new Known(epoch, before.disks(), before.failed());
    if (!stayed.equals(kept.disks())) {
      kept = kept.with(stayed, kept.failed());
      roster.keepNow(kept);
    }
    disks.stream().filter(disk -> stayed.contains(disk.id())).forEach(PoolDisk::comesIntoUse);
    Known trusted = kept;
    found.forEach((volume, parts) -> replicas.put(volume, new PoolReplica(this, parts, trusted)));
    timers.after(0, this::settle);
  }

  /** New and returning disks enter the roster once every replica's metadata is on them. */
  private void settle() {
    List<PoolReplica> waiting =
        replicas.values().stream().filter(replica -> !replica.isSettled()).toList();
    List<PoolDisk> found = disks();
    Gather all =
        new Gather(
            waiting.size() + 1,
            ignored -> {
              settled = true;
              comeIntoUse(found);
            });
    waiting.forEach(replica -> replica.settle(all));
    all.done(Result.OK);
  }

  private void comeIntoUse(List<PoolDisk> ready) {
    ready.forEach(PoolDisk::comesIntoUse);
    keepRoster();
  }

  private List<Long> ids() {
    return disks.stream().filter(disk -> !disk.isGone()).map(PoolDisk::id).toList();
  }

  /** The working disks. */
  List<PoolDisk> disks() {
    return disks.stream().filter(disk -> !disk.isGone()).toList();
  }

  List<Long> diskIds() {
    return ids();
  }

  /** Takes a failed or removed disk out of service. */
  void diskFailed(PoolDisk disk) {
    if (disk.isGone() || closed) {
      return;
    }
    disk.goes();
    keepRoster();
    for (PoolReplica replica : List.copyOf(replicas.values())) {
      // A flush or shard move may have depended on a disk that held no shard.
      if (replica.diskGone(disk) || disk.store().failed()) {
        listener.partLost(replica.meta().volume());
      }
    }
  }

  /**
   * Adds a disk without replicas, taking ownership of it.
   *
   * @param done OK if the disk is in use; otherwise it is closed
   */
  public void add(LogStore store, ReplicaStore.Callback done) {
    PoolDisk disk = new PoolDisk(store);
    boolean refused =
        disks().size() >= Spread.DISKS_MAX
            || ids().contains(disk.id())
            || !store.replicas().isEmpty();
    if (refused) {
      store.close();
      later(() -> done.done(Result.FAILED));
      return;
    }
    disks.add(disk);
    store.whenFailed(() -> diskFailed(disk));
    List<PoolReplica> all = List.copyOf(replicas.values());
    Gather came =
        new Gather(
            all.size() + 1,
            ignored -> {
              comeIntoUse(List.of(disk));
              whenRosterIsKept(() -> added(disk, done));
            });
    all.forEach(replica -> replica.diskCame(disk, came));
    came.done(Result.OK);
  }

  /** Closes a disk that failed while being added, so that it can be added again. */
  private void added(PoolDisk disk, ReplicaStore.Callback done) {
    if (disk.isGone()) {
      close(disk, closed -> done.done(Result.FAILED));
    } else {
      done.done(Result.OK);
    }
  }

  /**
   * Moves all shards off a disk, online. It receives no new ones until {@link #stays}.
   *
   * @param done OK if the disk is empty or the drain was cancelled, NO_SPACE if the other disks are
   *     full, GONE if the disk has failed or is unknown
   */
  public void drain(long id, ReplicaStore.Callback done) {
    Optional<PoolDisk> disk = disk(id);
    if (disk.isEmpty()) {
      later(() -> done.done(Result.GONE));
      return;
    }
    disk.get().drains(true);
    whenEverywhere(() -> new DiskDrain(this, disk.get(), done).goOn());
  }

  /** First retries creating the replica parts that did not fit on a full disk. */
  private void whenEverywhere(Runnable task) {
    Map<PoolReplica, List<PoolDisk>> lacking = new LinkedHashMap<>();
    replicas.values().forEach(replica -> lacking.put(replica, replica.lacking()));
    int count = lacking.values().stream().mapToInt(List::size).sum();
    Gather came = new Gather(count + 1, ignored -> task.run());
    lacking.forEach((replica, its) -> its.forEach(disk -> replica.diskCame(disk, came)));
    came.done(Result.OK);
  }

  /** Marks the disk as draining, which also resumes a cancelled drain that has not yet ended. */
  public void drains(long id) {
    disk(id).ifPresent(disk -> disk.drains(true));
  }

  /** Cancels a drain. */
  public void stays(long id) {
    disk(id).ifPresent(disk -> disk.drains(false));
  }

  /** Whether the disk works and is draining. */
  public boolean isDraining(long id) {
    return disk(id).filter(PoolDisk::isDraining).isPresent();
  }

  /** Whether the disk works, and holds or is receiving a shard. */
  public boolean isNeeded(long id) {
    return disk(id).filter(this::isNeeded).isPresent();
  }

  private boolean isNeeded(PoolDisk disk) {
    return !thatNeed(disk).isEmpty();
  }

  /** Replicas with a shard on the disk or moving to it. */
  List<PoolReplica> thatNeed(PoolDisk disk) {
    return replicas.values().stream().filter(replica -> replica.needs(disk)).toList();
  }

  /** Whether the replica still exists. */
  boolean has(PoolReplica replica) {
    return replicas.get(replica.meta().volume()) == replica;
  }

  private Optional<PoolDisk> disk(long id) {
    return disks().stream().filter(disk -> disk.id() == id).findFirst();
  }

  /** Shards on the disk, of all replicas. */
  public int shardsOn(long id) {
    return disk(id)
        .map(disk -> replicas.values().stream().mapToInt(each -> each.shardsOn(disk)).sum())
        .orElse(0);
  }

  /**
   * Removes and closes a drained or failed disk.
   *
   * @param done GONE if it still has shards, is unknown, or is the last one
   */
  public void remove(long id, ReplicaStore.Callback done) {
    Optional<PoolDisk> failed =
        disks.stream().filter(disk -> disk.isGone() && disk.id() == id).findFirst();
    if (failed.isPresent() && !failed()) {
      whenRosterIsKept(() -> close(failed.get(), done));
      return;
    }
    Optional<PoolDisk> disk = disk(id);
    if (disk.isEmpty() || disks().size() == 1) {
      later(() -> done.done(Result.GONE));
      return;
    }
    disk.get().drains(true);
    whenEverywhere(() -> removeOncePlaced(disk.get(), done));
  }

  private void removeOncePlaced(PoolDisk disk, ReplicaStore.Callback done) {
    List<PoolReplica> all = List.copyOf(replicas.values());
    Gather placed = new Gather(all.size() + 1, ignored -> removeUnused(disk, done));
    all.forEach(replica -> replica.respread(old -> old, placed)); // waits for pending placements
    placed.done(Result.OK);
  }

  /** Waits for replica creations, which may put a part on the disk. */
  private void removeUnused(PoolDisk disk, ReplicaStore.Callback done) {
    if (!creating.isEmpty()) {
      after(CREATION_NANOS, () -> removeUnused(disk, done));
      return;
    }
    boolean isLast = replicas.values().stream().anyMatch(replica -> replica.isOnlyOn(disk));
    if (disk.isGone() || isNeeded(disk) || isLast || disks().size() == 1) {
      later(() -> done.done(Result.GONE));
      return;
    }
    diskFailed(disk);
    whenRosterIsKept(() -> close(disk, done));
  }

  /** Waits for in-flight operations, which a closed disk would never complete. */
  private void close(PoolDisk disk, ReplicaStore.Callback done) {
    disk.afterAnswers(
        () ->
            later(
                () -> {
                  disk.store().close();
                  disks.remove(disk);
                  done.done(Result.OK);
                }));
  }

  /**
   * Persists changes. If all disks have failed, the last ones stay listed: they have the newest
   * data.
   */
  private void keepRoster() {
    List<Long> inUse = disks().stream().filter(PoolDisk::isInUse).map(PoolDisk::id).toList();
    List<Long> now = failed() ? kept.disks() : inUse;
    boolean haveFailed = failed() || (kept.failed() && !settled);
    if (keeping || closed || (now.equals(kept.disks()) && haveFailed == kept.failed())) {
      return;
    }
    kept = kept.with(now, haveFailed);
    keeping = true;
    roster.keep(kept, this::rosterKept);
  }

  private void rosterKept() {
    keeping = false;
    if (closed) {
      return;
    }
    keepRoster();
    while (!keeping && !whenKept.isEmpty()) {
      whenKept.poll().run();
    }
  }

  /** Runs the task once the durable roster excludes all failed disks, possibly inside the call. */
  void whenRosterIsKept(Runnable task) {
    if (keeping) {
      whenKept.add(task);
    } else {
      task.run();
    }
  }

  /** The lowest metadata sequence of the current roster epoch. */
  long firstSequence() {
    return (long) kept.epoch() << Integer.SIZE;
  }

  /** An allocator over these disks that counts the shards of all replicas. */
  Emptiest emptiest(List<PoolDisk> candidates) {
    Emptiest emptiest = new Emptiest(candidates);
    for (PoolReplica replica : replicas.values()) {
      candidates.forEach(disk -> emptiest.counts(disk, replica.shardsOn(disk)));
    }
    return emptiest;
  }

  PayloadPool payloads() {
    return payloads;
  }

  @Override
  public void listen(Listener next) {
    listener = next;
  }

  @Override
  public Collection<? extends ReplicaStore> replicas() {
    return List.copyOf(replicas.values());
  }

  @Override
  public Optional<? extends ReplicaStore> replica(VolumeId volume) {
    return Optional.ofNullable(replicas.get(volume));
  }

  @Override
  public void create(ReplicaMeta meta, ReplicaStore.Callback done) {
    VolumeId volume = meta.volume();
    check(
        !replicas.containsKey(volume) && creating.add(volume),
        "The pool already has a replica of %s",
        volume);
    Spread spread =
        Spread.blank(options.shardShift(), meta.sizeBytes())
            .naming(ids())
            .withSequence(firstSequence());
    ReplicaMeta full = meta.withSpread(spread);
    Map<PoolDisk, LogReplica> parts = new LinkedHashMap<>();
    List<PoolDisk> all = disks();
    ReplicaStore.Callback ended =
        result -> {
          creating.remove(volume);
          done.done(result);
        };
    Gather made =
        new Gather(
            all.size() + 1,
            worst -> {
              parts.keySet().removeIf(PoolDisk::isGone);
              if (!parts.isEmpty()) {
                created(new PoolReplica(this, parts, new Known(kept.epoch(), ids())), ended);
              } else {
                ended.done(worst);
              }
            });
    for (PoolDisk disk : all) {
      createPart(
          disk,
          full,
          result -> {
            if (result == Result.OK && !disk.isGone()) {
              parts.put(disk, disk.store().replica(volume).orElseThrow());
            }
            made.done(result);
          });
    }
    later(() -> made.done(all.isEmpty() ? Result.FAILED : Result.OK));
  }

  /** A disk that was full, or was added meanwhile, still lacks its part. */
  private void created(PoolReplica replica, ReplicaStore.Callback done) {
    replicas.put(replica.meta().volume(), replica);
    if (replica.isSettled()) {
      done.done(Result.OK);
    } else {
      replica.settle(done);
    }
  }

  void createPart(PoolDisk disk, ReplicaMeta meta, ReplicaStore.Callback done) {
    disk.store().create(meta, disk.asked(result -> done.done(seen(disk, result))));
  }

  @Override
  public void delete(VolumeId volume, ReplicaStore.Callback done) {
    PoolReplica replica = replicas.remove(volume);
    if (replica == null) {
      boolean failed = failed();
      later(() -> done.done(failed ? Result.FAILED : Result.OK));
      return;
    }
    replica.deleted(() -> deleteParts(volume, done));
  }

  private void deleteParts(VolumeId volume, ReplicaStore.Callback done) {
    List<PoolDisk> all = disks();
    Gather deleted =
        new Gather(all.size() + 1, worst -> done.done(failed() ? Result.FAILED : Result.OK));
    for (PoolDisk disk : all) {
      deletePart(disk, volume, deleted);
    }
    later(() -> deleted.done(Result.OK));
  }

  void deletePart(PoolDisk disk, VolumeId volume, ReplicaStore.Callback done) {
    disk.store().delete(volume, disk.asked(result -> done.done(seen(disk, result))));
  }

  /** Maps a disk's result to the replica's, taking a failed disk out of service. */
  Result seen(PoolDisk disk, Result result) {
    if (result != Result.FAILED) {
      return result;
    }
    diskFailed(disk);
    return failed() ? Result.FAILED : Result.GONE;
  }

  void later(Runnable task) {
    after(0, task);
  }

  void after(long nanos, Runnable task) {
    timers.after(
        nanos,
        () -> {
          if (!closed) {
            task.run();
          }
        });
  }

  @Override
  public Space space() {
    long total = 0;
    long free = 0;
    long reserved = 0;
    long live = 0;
    for (PoolDisk disk : disks()) {
      Space one = disk.space();
      total += one.totalBytes();
      free += one.freeBytes();
      reserved += one.reservedBytes();
      live += one.liveBytes();
    }
    return new Space(total, free, reserved, live);
  }

  @Override
  public boolean failed() {
    return disks.stream().allMatch(PoolDisk::isGone);
  }

  /** The number of working disks. */
  public int size() {
    return disks().size();
  }

  /** All open disks, including failed ones. */
  public List<LogStore> stores() {
    return disks.stream().map(PoolDisk::store).toList();
  }

  @Override
  public void close() {
    closed = true;
    disks.forEach(disk -> disk.store().close());
  }
}
