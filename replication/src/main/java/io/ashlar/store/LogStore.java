package io.ashlar.store;

import static io.ashlar.model.Invariants.check;

import io.ashlar.block.BlockRun;
import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.env.Timers;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.VolumeId;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.VolumeMap;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The engine: a log of batches on one disk (docs/internals/on-disk-format.md) and the maps of its
 * replicas. What it has, and what it is asked for, is here; how the log is written, kept and made
 * room in is wired in {@link LogParts}; {@link Recovery} finds everything again. Loop thread only,
 * and pure on its ports.
 *
 * <p>Errors: a failed write or sync ends the engine for good; everything waiting and everything
 * asked later gets FAILED. A failed read makes the blocks in question CORRUPT.
 */
public final class LogStore implements StoreEngine {
  private final Disk disk;
  private final PayloadPool pool;
  private final Timers timers;
  private final DiskIdentity identity;
  private final SpaceBudget budget;
  private final LogParts parts;
  private final TreeMap<VolumeId, LogReplica> replicas = new TreeMap<>();
  private final TreeMap<Integer, LogReplica> byNumber = new TreeMap<>();
  private final TreeSet<VolumeId> creating = new TreeSet<>();
  private final ArrayDeque<LogReplica> progressNoted = new ArrayDeque<>();
  private final Recovery.Figures opened;
  private int nextNumber;
  private long nextTicket = 1;
  private String failure = "";
  private Runnable whenFailed = () -> {};
  private boolean failed;
  private boolean closed;

  private LogStore(
      Disk disk, PayloadPool pool, Timers timers, Recovery found, StoreOptions options) {
    this.disk = disk;
    this.pool = pool;
    this.timers = timers;
    this.identity = found.superblock().identity();
    this.budget = new SpaceBudget(found.segments());
    this.opened = found.figures();
    this.nextNumber = found.nextNumber();
    this.parts = new LogParts(disk, pool, timers, found, options, new Replicas());
    found.contents().forEach(this::adopt);
    parts.reclaimer.restore(found.deadNodes());
    timers.after(0, () -> begin(found));
  }

  private void begin(Recovery found) {
    if (!failed && !closed) {
      parts.begin(found);
    }
  }

  /**
   * Opens a formatted disk and blocks during recovery. Takes ownership of the disk on success.
   *
   * @throws StoreOpenException if the disk is unformatted, foreign or unrecoverably corrupt
   */
  public static LogStore open(Disk disk, PayloadPool pool, Timers timers, StoreOptions options)
      throws IOException {
    Recovery found = Recovery.run(disk, pool, options.mapCacheBytes());
    return new LogStore(disk, pool, timers, found, options);
  }

  @Override
  public void listen(Listener listener) {
    // A single disk fails as a whole, so there are no partial losses to report.
  }

  public DiskIdentity identity() {
    return identity;
  }

  public StoreCounters counters() {
    return parts.counters;
  }

  /** The amount of log that recovery replayed, for logging. */
  public String opened() {
    return String.format("segments=%s entries=%s", opened.segments(), opened.entries());
  }

  MapCache cache() {
    return parts.cache;
  }

  /** Dead index pages that await reclamation. */
  int deadNodes() {
    return parts.reclaimer.left();
  }

  /** Requests a checkpoint, which shortens the next recovery. */
  public void checkpoint() {
    parts.checkpointer.start();
  }

  /** The length of the disk that superblocks and segments cover. */
  public long formattedBytes() {
    return parts.growth.formattedBytes();
  }

  /**
   * Takes the space between {@link #formattedBytes} and the disk's current size into use, online
   * and crash-safely. One call at a time.
   *
   * @param done runs when the space is usable, possibly inside the call; never if the disk fails or
   *     is closed
   */
  public void grow(Runnable done) {
    parts.growth.start(done);
  }

  Segments segments() {
    return parts.segments;
  }

  private void adopt(ReplicaContent content) {
    LogReplica replica = new LogReplica(this, content, content.currentMeta());
    byNumber.put(replica.content().number(), replica);
    LogReplica older = replicas.put(replica.meta().volume(), replica);
    if (older == null) {
      budget.replicas(1);
    } else {
      forget(older);
      parts.operations.submit(deleteOf(older, ignored -> {}));
    }
  }

  @Override
  public Collection<LogReplica> replicas() {
    return List.copyOf(replicas.values());
  }

  @Override
  public Optional<LogReplica> replica(VolumeId volume) {
    return Optional.ofNullable(replicas.get(volume));
  }

  @Override
  public void create(ReplicaMeta meta, ReplicaStore.Callback done) {
    VolumeId volume = meta.volume();
    check(
        !replicas.containsKey(volume) && creating.add(volume),
        "The disk already has a replica of %s",
        volume);
    Append.Done answer =
        answer(
            result -> {
              creating.remove(volume);
              done.done(result);
            });
    if (freeBlocks() < budget.blocksAReplica()) {
      creating.remove(volume);
      later(done, Result.NO_SPACE);
      return;
    }
    int number = nextNumber++;
    ReplicaContent content = new ReplicaContent(number, parts.cache);
    LogReplica replica = new LogReplica(this, content, meta);
    byNumber.put(number, replica);
    budget.replicas(1);
    submitMeta(replica, meta, failure -> created(replica, failure, answer));
  }

  private void created(LogReplica replica, boolean failure, Append.Done answer) {
    if (!failure) {
      replicas.put(replica.meta().volume(), replica);
    }
    answer.done(failure);
  }

  @Override
  public void delete(VolumeId volume, ReplicaStore.Callback done) {
    LogReplica replica = replicas.remove(volume);
    if (replica == null) {
      later(done, failed ? Result.FAILED : Result.OK);
      return;
    }
    budget.replicas(-1);
    forget(replica);
    Append.Done answer = answer(done);
    submit(deleteOf(replica, failure -> syncUnless(failure, answer)));
  }

  /** Rejects new operations. Queued ones are still written, and become garbage. */
  private void forget(LogReplica replica) {
    replica.delete();
    budget.unreserve(replica.takeReserved());
    progressNoted.remove(replica);
  }

  private Append deleteOf(LogReplica replica, Append.Done done) {
    LogEntry[] entries = {LogEntry.delete(replica.content().number())};
    return Append.ofEntries(replica, entries, nextTicket++, done);
  }

  private long freeBlocks() {
    return budget.freeBlocks(parts.reclaimer.units());
  }

  @Override
  public Space space() {
    long mapped = 0;
    for (LogReplica replica : replicas.values()) {
      mapped += replica.mappedBlocks() + replica.content().snapshots().mappedBlocks();
    }
    return new Space(
        budget.capacityBlocks() << Format.PAGE_SHIFT,
        freeBlocks() << Format.PAGE_SHIFT,
        budget.reservedBlocks() << Format.PAGE_SHIFT,
        mapped << Format.PAGE_SHIFT);
  }

  @Override
  public boolean failed() {
    return failed;
  }

  /** Sets the task that is scheduled on the loop when the disk fails. */
  public void whenFailed(Runnable task) {
    whenFailed = task;
  }

  /** The reason for the failure, or an empty string. */
  public String failure() {
    return failure;
  }

  /** Stops immediately, without a final sync or further callbacks. */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      parts.cache.stop();
      parts.stop();
      disk.close();
    }
  }

  boolean reserve(int blocks) {
    return budget.reserve(blocks, parts.reclaimer.units());
  }

  void unreserve(int blocks) {
    budget.unreserve(blocks);
  }

  void appendMeta(LogReplica replica, ReplicaMeta next, ReplicaStore.Callback done) {
    submitMeta(replica, next, answer(done));
  }

  /** The metadata takes effect once it is written and synced. */
  private void submitMeta(LogReplica replica, ReplicaMeta next, Append.Done done) {
    ReplicaContent content = replica.content();
    ReplicaMeta full =
        next.withProgress(
            Math.max(next.watermark(), content.watermark()),
            Math.max(next.durableVersion(), content.durableVersion()));
    Append.Done durable =
        failure -> {
          if (!failure) {
            replica.metaIsDurable(next);
            submit(vouching(replica, ignored -> {}));
          }
          done.done(failure);
        };
    submit(Append.ofMeta(replica, full, failure -> syncUnless(failure, durable)));
  }

  /**
   * A witness batch, which records that the log before it is durable. Without one, recovery would
   * take a bit flip in the last batch for a torn write and drop acknowledged state.
   */
  private Append vouching(LogReplica replica, Append.Done done) {
    LogEntry[] entries = {replica.content().takeProgress()};
    progressNoted.remove(replica);
    return Append.ofEntries(replica, entries, nextTicket++, done);
  }

  void vouch(LogReplica replica, ReplicaStore.Callback done) {
    sync(
        result -> {
          if (result == Result.OK) {
            submit(vouching(replica, answer(done)));
          } else {
            done.done(result);
          }
        });
  }

  private void syncUnless(boolean failure, Append.Done done) {
    if (failure || failed || closed) {
      done.done(true);
    } else {
      parts.gate.request(done);
    }
  }

  void progressNoted(LogReplica replica) {
    progressNoted.add(replica);
  }

  /** Takes ownership of the hold, which is null if the disk has failed. */
  void appendEntries(
      LogReplica replica, List<LogEntry> entries, Hold hold, ReplicaStore.Callback done) {
    if (hold == null) {
      later(done, Result.FAILED);
      return;
    }
    long ticket = nextTicket++;
    LogEntry[] array = entries.toArray(LogEntry[]::new);
    replica.queued(array, ticket);
    submit(Append.ofEntries(replica, array, ticket, answer(done)).holding(hold));
  }

  /** Takes ownership of the hold and the run's payload. */
  void appendRun(
      LogReplica replica,
      RunEntries entries,
      boolean reserved,
      Hold hold,
      ReplicaStore.Callback done) {
    LogEntry[] array = entries.entries();
    int dataBlocks = RunEntries.countBlocks(array);
    if (!reserved && dataBlocks > 0 && dataBlocks > freeBlocks() && !failed) {
      hold.release();
      entries.run().release();
      later(done, Result.NO_SPACE);
      return;
    }
    long ticket = nextTicket++;
    budget.queued(dataBlocks);
    replica.queued(array, ticket);
    submit(
        new Append(
                replica,
                array,
                entries.sources(),
                null,
                entries.run().payload(),
                ticket,
                answer(done))
            .holding(hold));
  }

  private void submit(Append append) {
    if (failed || closed) {
      timers.after(0, () -> append.finish(true));
    } else {
      parts.operations.submit(append);
    }
  }

  void sync(ReplicaStore.Callback done) {
    if (failed) {
      later(done, Result.FAILED);
    } else {
      parts.gate.request(answer(done));
    }
  }

  void read(Located located, ReplicaStore.ReadCallback done) {
    BlockRun run = located.run();
    if (failed || located.places().length == 0) {
      timers.after(0, () -> answerRead(run, done));
      return;
    }
    new ReadOperation(
            disk,
            pool,
            parts.segments,
            run,
            located.places(),
            (found, corrupt) -> {
              parts.counters.corrupt(corrupt);
              answerRead(found, done);
            })
        .start();
  }

  private void answerRead(BlockRun run, ReplicaStore.ReadCallback done) {
    if (closed) {
      run.release();
    } else if (failed) {
      run.release();
      done.done(Result.FAILED, null);
    } else {
      done.done(Result.OK, run);
    }
  }

  private Append.Done answer(ReplicaStore.Callback done) {
    return failure -> {
      if (!closed) {
        done.done(failure ? Result.FAILED : Result.OK);
      }
    };
  }

  /** Completes in a later loop iteration, with FAILED if the disk has failed by then. */
  void answerLater(ReplicaStore.Callback done) {
    timers.after(
        0,
        () -> {
          if (!closed) {
            done.done(failed ? Result.FAILED : Result.OK);
          }
        });
  }

  private void later(ReplicaStore.Callback done, Result result) {
    timers.after(
        0,
        () -> {
          if (!closed) {
            done.done(result);
          }
        });
  }

  private void fail(String what) {
    if (!failed && !closed) {
      failed = true;
      failure = what;
      timers.after(0, whenFailed);
      parts.stop();
      parts.cache.fail();
      byNumber.values().forEach(LogReplica::diskFailed); // including those being deleted
    }
  }

  private void applied(Append append, int index, long place) {
    LogEntry entry = append.entries[index];
    if (append.oldPlaces != null) {
      moved(append.replica, entry, append.oldPlaces[index], place);
      return;
    }
    append.replica.dequeued(entry, append.ticket);
    budget.queued(entry.ofBlock() ? -1 : 0);
    if (append.replica.isDropped()) {
      return;
    }
    ReplicaContent content = append.replica.content();
    switch (entry.kind()) {
      case META -> content.applyMeta(append.meta);
      case DELETE -> {
        content.drop();
        append.replica.dropped();
        byNumber.remove(content.number());
      }
      case SNAPSHOT -> {
        content.apply(entry, place);
        parts.folder.look(append.replica);
        append.replica.folded();
      }
      case BAD -> {
        content.apply(entry, place);
        append.replica.damages().add(entry.first() >>> Blocks.EXTENT_SHIFT);
      }
      default -> content.apply(entry, place);
    }
  }

  private static void moved(LogReplica replica, LogEntry entry, long from, long to) {
    VolumeMap map = replica.isDropped() ? null : replica.content().holder(entry, from);
    if (map != null) {
      map.move(entry.block(), from, to);
      if (entry.kind() == EntryKind.BAD) { // only now: the old location may have become readable
        replica.damages().add(Address.of(map.snapshot(), entry.block()) >>> Blocks.EXTENT_SHIFT);
      }
    }
  }

  /** What the parts need of the replicas. */
  private final class Replicas implements LogParts.Owner {
    @Override
    public LogReplica replica(int number) {
      return byNumber.get(number);
    }

    @Override
    public Collection<LogReplica> all() {
      return byNumber.values();
    }

    @Override
    public int nextNumber() {
      return nextNumber;
    }

    @Override
    public void applied(Append append, int index, long place) {
      LogStore.this.applied(append, index, place);
    }

    @Override
    public List<LogEntry> takeProgress(int entriesMax) {
      List<LogEntry> entries = new ArrayList<>();
      while (entries.size() < entriesMax && !progressNoted.isEmpty()) {
        entries.add(progressNoted.poll().content().takeProgress());
      }
      return entries;
    }

    @Override
    public void failed(String what) {
      fail(what);
    }
  }
}
