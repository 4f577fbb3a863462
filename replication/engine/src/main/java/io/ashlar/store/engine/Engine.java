package io.ashlar.store.engine;

import io.ashlar.block.PayloadPool;
import io.ashlar.budget.NodeBudget;
import io.ashlar.env.Disk;
import io.ashlar.env.Timers;
import io.ashlar.memory.NodeSizing;
import io.ashlar.model.Address;
import io.ashlar.store.StoreCounters;
import io.ashlar.store.StoreOptions;
import io.ashlar.store.WriteCause;
import io.ashlar.store.checkpoint.BufferSection;
import io.ashlar.store.checkpoint.CheckpointRecord;
import io.ashlar.store.checkpoint.CheckpointRecord.ReplicaRecord;
import io.ashlar.store.checkpoint.CheckpointRecord.SegmentTable;
import io.ashlar.store.checkpoint.Checkpointer;
import io.ashlar.store.checkpoint.DiskGrowth;
import io.ashlar.store.format.EntryKind;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.LogEntry;
import io.ashlar.store.format.Superblock;
import io.ashlar.store.gc.BufferLimits;
import io.ashlar.store.gc.BufferSweeper;
import io.ashlar.store.gc.DeadBlockHints;
import io.ashlar.store.gc.Defragmenter;
import io.ashlar.store.gc.GcScheduler;
import io.ashlar.store.gc.SegmentCleaner;
import io.ashlar.store.gc.SubtreeReclaimer;
import io.ashlar.store.log.Append;
import io.ashlar.store.log.GroupCommit;
import io.ashlar.store.log.IndexLog;
import io.ashlar.store.log.IoFailureHandler;
import io.ashlar.store.log.LogSequence;
import io.ashlar.store.log.LogStream;
import io.ashlar.store.log.SegmentWriter;
import io.ashlar.store.log.TailMarks;
import io.ashlar.store.map.DeadNode;
import io.ashlar.store.map.FrozenMaps;
import io.ashlar.store.map.LostNode;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.read.IndexPageIo;
import io.ashlar.store.read.SummaryReader;
import io.ashlar.store.recovery.Recovery;
import io.ashlar.store.replica.OpenReplica;
import io.ashlar.store.replica.ReplicaContent;
import io.ashlar.store.replica.SnapshotMerger;
import io.ashlar.store.schedule.DiskScheduler;
import io.ashlar.store.schedule.IoClass;
import io.ashlar.store.scrub.Scrubber;
import io.ashlar.store.segment.SegmentReserve;
import io.ashlar.store.segment.Segments;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Wires one disk's log streams, group commit, checkpointer, garbage collector and scrubber. They
 * call back through narrow host interfaces, which keeps their packages acyclic. Loop thread only.
 */
public final class Engine {
  /** Client writes in a second, below which the disk counts as quiet. */
  private static final long QUIET_BYTES = 1 << 20;

  public final Segments segments;
  public final MapCache cache;
  public final DiskScheduler scheduler;
  public final TailMarks tailMarks;
  public final StoreCounters counters = new StoreCounters();
  final GroupCommit groupCommit;
  final LogStream foreground;
  final Defragmenter defragmenter;
  public final Checkpointer checkpointer;
  public final DiskGrowth growth;
  public final SubtreeReclaimer reclaimer;
  private final SnapshotMerger merger;
  private final LogSequence sequence;
  private final LogStream gcStream;
  private final IndexLog indexLog;
  private final SegmentCleaner cleaner;
  private final BufferSweeper sweeper;
  private final GcScheduler gc;
  private final DeadBlockHints hints;
  private final Scrubber scrubber;
  private final Discarder discarder;
  private final Prewriter prewriter;
  private final OptionalCheckpoints optional;
  private final IndexPageIo nodeIo;
  private final NodeBudget node;
  private final ReplicaTable replicas;
  private final Consumer<String> onFailure;

  /** The heap of all map roots, as of {@link #measuredLsn}. An idle disk is not measured again. */
  private long mapBytes;

  private long measuredLsn = -1;
  private long clientBytesAtTick;
  private long durableLsn;

  /** The last linked batch of earlier processes. */
  private final long recoveredLsn;

  public Engine(
      DiskScheduler scheduler,
      PayloadPool pool,
      Timers timers,
      Recovery found,
      StoreOptions options,
      ReplicaTable replicas,
      Consumer<String> onFailure) {
    Disk disk = scheduler.direct();
    this.scheduler = scheduler;
    scheduler.device().measureCost(options.node()::nanos);
    this.replicas = replicas;
    this.onFailure = onFailure;
    this.segments = found.segments();
    this.sequence = found.sequence();
    this.durableLsn = sequence.lsn(); // recovery has synced what it found
    this.recoveredLsn = found.lastLinkedLsn();
    this.cache = found.cache();
    this.tailMarks = found.tailMarks();
    Superblock superblock = found.superblock();
    long diskId = superblock.identity().diskId();
    this.groupCommit = new GroupCommit(disk, new GroupCommitHost());
    SegmentWriter.Shared shared =
        new SegmentWriter.Shared(
            disk, pool, segments, groupCommit, sequence, diskId, superblock.generation());
    SummaryReader summaries = new SummaryReader(disk, pool, segments, diskId);
    WriterHost writerHost = new WriterHost();
    this.foreground =
        new LogStream(
            timers,
            sequence,
            new SegmentWriter(shared, writerHost),
            SegmentReserve.FOREGROUND,
            options.largeEntries(),
            new StreamHost(true));
    foreground.limitWhileShared(scheduler.sharing());
    this.gcStream =
        new LogStream(
            timers,
            sequence,
            new SegmentWriter(shared, writerHost),
            SegmentReserve.GC,
            Integer.MAX_VALUE,
            new StreamHost(false));
    this.indexLog =
        new IndexLog(
            pool,
            timers,
            segments,
            sequence,
            new SegmentWriter(shared, writerHost),
            cache,
            new IndexLogHost());
    this.reclaimer = new SubtreeReclaimer(found.nodeIo(), segments, new ReclaimerHost());
    this.sweeper = new BufferSweeper(timers, segments, cache, new SweeperHost());
    this.cleaner =
        new SegmentCleaner(
            scheduler.diskFor(IoClass.GC),
            pool,
            timers,
            segments,
            summaries,
            sequence,
            cache,
            gcStream,
            sweeper,
            new CleanerHost());
    this.defragmenter =
        new Defragmenter(
            scheduler.diskFor(IoClass.COPY),
            pool,
            timers,
            segments,
            cache,
            gcStream,
            new DefragmenterHost());
    this.checkpointer =
        new Checkpointer(
            disk,
            pool,
            segments,
            indexLog,
            groupCommit,
            superblock,
            found.aIsOlder(),
            new CheckpointHost());
    this.growth = new DiskGrowth(disk, pool, segments, checkpointer, onFailure);
    this.merger = replicas.merger();
    this.gc =
        new GcScheduler(
            timers,
            segments,
            sequence,
            cache,
            cleaner,
            sweeper,
            checkpointer,
            found.segmentAtCheckpoint());
    this.scrubber =
        new Scrubber(
            scheduler.diskFor(IoClass.SCRUB),
            pool,
            timers,
            segments,
            summaries,
            cache,
            counters,
            options.scrub(),
            new ScrubHost());
    this.hints = new DeadBlockHints(disk, pool, segments, sequence, diskId);
    this.optional = new OptionalCheckpoints(checkpointer, segments, found.stats().entries());
    this.discarder = new Discarder(scheduler, timers, segments, counters, this::wakeWriters);
    this.prewriter = new Prewriter(scheduler, pool, timers, segments, counters, this::wakeWriters);
    this.node = options.node();
    this.nodeIo = found.nodeIo();
    nodeIo.setHost(new NodeHost());
  }

  /** Starts the background work, once the recovered replicas are registered. */
  public void begin(Recovery found) {
    tick();
    gc.indexChanged();
    found.nodesLost().forEach(this::nodeLost);
    sweeper.updateBuffered(true);
    scrubber.start(found.scrubPosition());
    reclaimer.start();
    replicas.all().forEach(merger::enqueueDeleted);
    indexLog.pump(); // replay may have exceeded the cache budget
    gc.schedule();
    hints.load(discarder::pump);
  }

  /** Call every second. */
  public void tick() {
    gc.allowLongReplay();
    cache.shrink();
    limitBuffer();
    optional.tick();
    defragmenter.tick();
    prewriter.tick();
    if (gc.isDeadlocked(gcStream.lacksSegment())) {
      endDeadlock();
    }
    long clientBytes = counters.writtenBytes(WriteCause.CLIENT);
    if (discarder.isEnabled() && counters.discardedBytes() > 0) {
      gc.freeEarly(clientBytes - clientBytesAtTick < QUIET_BYTES);
    }
    clientBytesAtTick = clientBytes;
  }

  /** Adapts the buffer of map updates to the data, the free space and the node's memory. */
  void limitBuffer() {
    long mapped = replicas.all().stream().mapToLong(it -> it.content().map().mappedBlocks()).sum();
    BufferLimits.apply(cache, segments, mapped, replicas.freeBlocks(), node.mapBufferBytes());
    sweeper.pump();
  }

  /**
   * The cleaner borrows from the reserve of index flushes, which still leaves a checkpoint's space.
   * If that is used up too, it turns to index segments, which need no moves.
   */
  private void endDeadlock() {
    if (segments.isNextErasing()) {
      return;
    }
    if (!gcStream.borrowSegment(SegmentReserve.INDEX_FLUSH)) {
      cleaner.giveUpMoves();
      gcStream.skipQueued();
    }
  }

  /** See {@code LogStore.durableLsn}. */
  public long durableLsn() {
    return durableLsn;
  }

  /** See {@code ReplicaStore.isBusyWithOthers}. */
  public boolean isBusyWithOthers() {
    return scheduler.sharing().explainsDelay();
  }

  public long deviceLatencyNanos() {
    return scheduler.device().latencyNanos();
  }

  private void wakeWriters() {
    foreground.pump();
    gcStream.pump();
    indexLog.pump();
  }

  /** The heap that this disk needs, without its cached index pages. */
  public long heapBytes() {
    if (measuredLsn != sequence.lsn() || foreground.busy()) {
      measuredLsn = foreground.busy() ? -1 : sequence.lsn();
      mapBytes = 0;
      for (OpenReplica replica : replicas.all()) {
        for (VolumeMap map : replica.content().maps()) {
          mapBytes += map.heapBytes();
        }
      }
    }
    return NodeSizing.DISK_BYTES
        + segments.heapBytes()
        + reclaimer.heapBytes()
        + mapBytes
        + foreground.writer().heapBytes()
        + gcStream.writer().heapBytes()
        + indexLog.writer().heapBytes();
  }

  public void checkpointIfChanged(Runnable done) {
    optional.saveAll(done);
  }

  /** Ends the background work that writes, and takes a last checkpoint. */
  public void park(Runnable done) {
    gc.stop();
    discarder.stop();
    prewriter.stop();
    cleaner.stop();
    sweeper.stop();
    defragmenter.stop();
    merger.stop();
    optional.saveAll(() -> saveHints(done));
  }

  private void saveHints(Runnable done) {
    hints.save(
        synced -> groupCommit.request(synced::accept),
        () -> {
          wakeWriters();
          done.run();
        });
  }

  public void stop() {
    nodeIo.stop();
    hints.stop();
    gc.stop();
    discarder.stop();
    prewriter.stop();
    growth.stop();
    cleaner.stop();
    sweeper.stop();
    defragmenter.stop();
    scrubber.stop();
    checkpointer.stop();
    reclaimer.stop();
    merger.stop();
    foreground.stop();
    gcStream.stop();
    indexLog.stop();
    groupCommit.fail();
    optional.ended();
  }

  private void nodeLost(LostNode node) {
    counters.nodeLost(node.describe());
    segments.markIndexPageLost();
    OpenReplica replica = replicas.replica(node.replica());
    if (replica != null) {
      replica.repairQueue().add(node.firstExtent(), node.extents());
    }
  }

  // ---- host adapters

  private abstract class IoHost implements IoFailureHandler {
    @Override
    public final void ioFailed(String operation, int errno) {
      onFailure.accept(operation + " failed with errno " + errno);
    }
  }

  private final class GroupCommitHost extends IoHost implements GroupCommit.Host {
    @Override
    public long[] appliedMarks() {
      return new long[] {
        foreground.writer().mark(),
        gcStream.writer().mark(),
        indexLog.writer().mark(),
        foreground.appliedLsn()
      };
    }

    @Override
    public void durable(long[] marks) {
      foreground.writer().durable(marks[0]);
      gcStream.writer().durable(marks[1]);
      indexLog.writer().durable(marks[2]);
      durableLsn = Math.max(durableLsn, marks[3]);
    }
  }

  private final class WriterHost extends IoHost implements SegmentWriter.Host {
    @Override
    public void spaceChanged() {
      limitBuffer();
      prewriter.pump();
      gc.schedule();
    }

    @Override
    public void summaryWritten() {
      foreground.pump();
    }

    @Override
    public void written(WriteCause cause, long bytes) {
      counters.written(cause, bytes);
    }
  }

  private final class StreamHost extends IoHost implements LogStream.Host {
    private final boolean isForeground;

    StreamHost(boolean isForeground) {
      this.isForeground = isForeground;
    }

    @Override
    public boolean stillNeeded(Append append, int index) {
      if (append.oldPlaces == null) {
        // A META that its DELETE has overtaken would resurrect the replica.
        return !append.isWitness() || !append.replica.isDropped();
      }
      if (append.isUnchecked()) {
        return !append.replica.isDropped()
            && !append
                .replica
                .content()
                .map()
                .buffer()
                .supersedes(append.entries[index], append.oldPlaces[index]);
      }
      return !append.replica.isDropped()
          && append.replica.content().owningMap(append.entries[index], append.oldPlaces[index])
              != null;
    }

    @Override
    public void applied(Append append, int index, long place) {
      appliedRun(append, index, new long[] {place});
    }

    @Override
    public void appliedRun(Append append, int from, long[] places) {
      // Losing only a witness batch is harmless, and must not cost the disk.
      if (isForeground && append.entries[from].kind() != EntryKind.PROGRESS) {
        tailMarks.advance(foreground.writer().mark());
        append.replica.changed();
      }
      optional.entriesApplied(places.length);
      replicas.applied(append, from, places);
    }

    @Override
    public List<LogEntry> takeProgress(int entriesMax) {
      // Progress must follow the writes it covers in the same stream.
      return isForeground ? replicas.takeProgress(entriesMax) : List.of();
    }

    @Override
    public Optional<LogEntry> segmentLink() {
      if (!isForeground) {
        return Optional.empty();
      }
      return Optional.of(LogEntry.segmentLink(Math.max(recoveredLsn, foreground.appliedLsn())));
    }

    @Override
    public void progressApplied(LogEntry entry) {
      OpenReplica replica = replicas.replica(entry.replica());
      if (replica != null) {
        replica.content().apply(entry, 0);
      }
    }

    @Override
    public void spaceIsLow() {
      gc.spaceNeeded();
    }

    @Override
    public void idle() {
      checkpointer.quiet();
    }
  }

  private final class IndexLogHost extends IoHost implements IndexLog.Host {

    @Override
    public void idle() {
      checkpointer.quiet();
      gc.indexChanged();
    }

    @Override
    public void indexWritten() {
      checkpointer.indexWritten();
    }

    @Override
    public void spaceIsLow() {
      gc.spaceNeeded();
    }
  }

  private final class NodeHost implements IndexPageIo.Host {
    @Override
    public void reclaim(DeadNode node) {
      reclaimer.add(node);
    }

    @Override
    public void cleaningNeeded() {
      indexLog.pumpSoon();
      gc.indexChanged();
    }

    @Override
    public void updateBuffered(boolean crowded) {
      sweeper.updateBuffered(crowded);
    }

    @Override
    public void nodeLost(LostNode node) {
      Engine.this.nodeLost(node);
    }
  }

  private final class SweeperHost implements BufferSweeper.Host {
    @Override
    public OpenReplica replicaFrom(int number) {
      return replicas.replicaFrom(number);
    }

    @Override
    public Collection<OpenReplica> replicas() {
      return replicas.all();
    }

    @Override
    public void admitLookup(Consumer<Runnable> lookup) {
      scheduler.admitRead(IoClass.GC, Format.PAGE_BYTES, lookup);
    }

    @Override
    public void swept(int updates) {
      optional.entriesApplied(updates);
      gc.spaceReleased();
    }
  }

  private final class CleanerHost implements SegmentCleaner.Host {
    @Override
    public OpenReplica replica(int number) {
      return replicas.replica(number);
    }

    @Override
    public void admitLookup(Consumer<Runnable> lookup) {
      scheduler.admitRead(IoClass.GC, Format.PAGE_BYTES, lookup);
    }

    @Override
    public boolean hasClients() {
      return scheduler.hasClients();
    }

    @Override
    public boolean isReclaiming() {
      return reclaimer.pending() > 0;
    }

    @Override
    public boolean mayClearDirtyPages() {
      return !indexLog.lacksSpace() || !checkpointer.idle();
    }

    @Override
    public void collected(int blocks) {
      counters.collected(blocks);
      gc.schedule();
    }
  }

  private final class DefragmenterHost implements Defragmenter.Host {
    @Override
    public OpenReplica replica(int number) {
      return replicas.replica(number);
    }

    @Override
    public Collection<OpenReplica> replicas() {
      return replicas.all();
    }

    /** Without a clock, the disk would stay unmeasured. */
    @Override
    public boolean isShortOfRequests() {
      return node.nanos() != 0 && scheduler.device().requestCost().mayBeHigh();
    }

    @Override
    public boolean hasSpareSegments() {
      return gc.hasSpareSegments();
    }

    @Override
    public void defragmented(int blocks) {
      counters.defragmented(blocks);
    }
  }

  private final class ReclaimerHost implements SubtreeReclaimer.Host {
    @Override
    public void reclaimed(DeadNode node, int units) {
      OpenReplica its = replicas.replica(node.replica());
      VolumeMap map = its == null ? null : its.content().map(Address.snapshot(node.name()));
      if (map != null) {
        map.reclaimed(units);
      }
    }

    @Override
    public void spaceReleased() {
      gc.spaceReleased();
    }
  }

  private final class ScrubHost implements Scrubber.Host {
    @Override
    public OpenReplica replica(int number) {
      return replicas.replica(number);
    }

    @Override
    public Collection<OpenReplica> replicas() {
      return replicas.all();
    }

    @Override
    public void checkpointCorrupt() {
      checkpointer.start();
    }

    @Override
    public void savePosition() {
      optional.request();
    }

    @Override
    public boolean isHeapShort() {
      return node.isHeapShort();
    }
  }

  private final class CheckpointHost extends IoHost implements Checkpointer.Host {
    @Override
    public void pause() {
      foreground.pause();
      gcStream.pause();
      indexLog.pause();
    }

    @Override
    public boolean quiet() {
      return !foreground.busy() && !gcStream.busy() && !indexLog.busy();
    }

    @Override
    public void resume() {
      foreground.resume();
      gcStream.resume();
      indexLog.resume();
    }

    @Override
    public FrozenMaps freeze(FrozenMaps.LiveTable live) {
      List<VolumeMap> maps = new ArrayList<>();
      replicas.all().forEach(replica -> maps.addAll(replica.content().maps()));
      optional.frozen();
      limitBuffer();
      return cache.freeze(maps, live);
    }

    @Override
    public long dirtyBytes() {
      return cache.dirtyBytes();
    }

    @Override
    public boolean reclaiming() {
      return reclaimer.pending() > 0 || cache.bufferBudget().updates() > 0;
    }

    @Override
    public CheckpointRecord buildRecord(SegmentTable table, FrozenMaps maps) {
      List<ReplicaRecord> known = new ArrayList<>();
      List<ReplicaContent> contents = new ArrayList<>();
      for (OpenReplica replica : replicas.all()) {
        ReplicaContent content = replica.content();
        if (content.writtenMeta() != null) {
          known.add(ReplicaRecord.of(content, maps));
          contents.add(content);
        }
      }
      return new CheckpointRecord(
          sequence.lsn(),
          sequence.lastSegment(),
          replicas.nextNumber(),
          scrubber.position(),
          segments.indexPagesLost(),
          table,
          known,
          reclaimer.all(),
          BufferSection.of(cache.bufferBudget().mode(), contents));
    }

    @Override
    public void thawed() {
      segments.releaseIndexReserve();
      gc.indexChanged();
      cache.thawed();
    }

    @Override
    public void segmentsFreed() {
      counters.checkpointed();
      counters.written(WriteCause.INDEX, 2L * Format.PAGE_BYTES); // the superblocks
      wakeWriters();
      discarder.pump();
      prewriter.pump();
      gc.checkpointDone();
      defragmenter.pump();
      optional.ended();
    }
  }
}
