package io.ashlar.store;

import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.env.Timers;
import io.ashlar.model.Address;
import io.ashlar.store.CheckpointRecord.ReplicaRecord;
import io.ashlar.store.CheckpointRecord.SegmentTable;
import io.ashlar.store.map.DeadNode;
import io.ashlar.store.map.FrozenMaps;
import io.ashlar.store.map.LostNode;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.VolumeMap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Wires one disk's log streams, group commit, checkpointer, garbage collector and scrubber. They
 * call back through narrow host interfaces, which keeps their packages acyclic. Loop thread only.
 */
final class LogParts {

  final Segments segments;
  final MapCache cache;
  final StoreCounters counters = new StoreCounters();
  final SyncGate gate;
  final LogStream operations;
  final Checkpointer checkpointer;
  final DiskGrowth growth;
  final Reclaimer reclaimer;
  private final SnapshotFolder folder;
  private final LogSequence sequence;
  private final LogStream collected;
  private final NodeLog nodeLog;
  private final Collector collector;
  private final RoomMaker room;
  private final Scrubber scrubber;
  private final ReplicaTable replicas;
  private final Consumer<String> onFailure;

  LogParts(
      Disk disk,
      PayloadPool pool,
      Timers timers,
      Recovery found,
      StoreOptions options,
      ReplicaTable replicas,
      Consumer<String> onFailure) {
    this.replicas = replicas;
    this.onFailure = onFailure;
    this.segments = found.segments();
    this.sequence = found.sequence();
    this.cache = found.cache();
    Superblock superblock = found.superblock();
    long diskId = superblock.identity().diskId();
    this.gate = new SyncGate(disk, new GateHost());
    LogEnd.Shared shared =
        new LogEnd.Shared(disk, pool, segments, gate, sequence, diskId, superblock.generation());
    SummaryReader summaries = new SummaryReader(disk, pool, segments, diskId);
    EndHost endHost = new EndHost();
    this.operations =
        new LogStream(
            timers,
            sequence,
            new LogEnd(shared, endHost),
            SegmentReserve.FOREGROUND,
            options.largeEntries(),
            new StreamHost(true));
    this.collected =
        new LogStream(
            timers,
            sequence,
            new LogEnd(shared, endHost),
            SegmentReserve.GC,
            Integer.MAX_VALUE,
            new StreamHost(false));
    this.nodeLog =
        new NodeLog(
            pool,
            timers,
            segments,
            sequence,
            new LogEnd(shared, endHost),
            cache,
            new NodeLogHost());
    this.reclaimer = new Reclaimer(found.nodeIo(), segments, new ReclaimerHost());
    this.collector =
        new Collector(
            disk,
            pool,
            timers,
            segments,
            summaries,
            sequence,
            cache,
            collected,
            new CollectorHost());
    this.checkpointer =
        new Checkpointer(
            disk,
            pool,
            segments,
            sequence,
            nodeLog,
            gate,
            superblock,
            found.aIsOlder(),
            new CheckpointHost());
    this.growth = new DiskGrowth(disk, pool, segments, checkpointer, onFailure);
    this.folder = replicas.merger();
    this.room =
        new RoomMaker(
            timers,
            segments,
            sequence,
            cache,
            collector,
            checkpointer,
            found.segmentAtCheckpoint());
    this.scrubber =
        new Scrubber(
            disk,
            pool,
            timers,
            segments,
            summaries,
            cache,
            counters,
            options.scrub(),
            new ScrubHost());
    found.nodeIo().serve(new NodeHost());
  }

  /** Starts the background work, once the recovered replicas are registered. */
  void begin(Recovery found) {
    found.nodesLost().forEach(this::nodeLost);
    scrubber.start(found.scrubbed());
    reclaimer.start();
    replicas.all().forEach(folder::look);
    nodeLog.pump(); // replay may have exceeded the cache budget
    room.look();
  }

  void stop() {
    room.stop();
    growth.stop();
    collector.stop();
    scrubber.stop();
    checkpointer.stop();
    reclaimer.stop();
    folder.stop();
    operations.stop();
    collected.stop();
    nodeLog.stop();
    gate.fail();
  }

  private void nodeLost(LostNode node) {
    counters.nodeLost(node.describe());
    segments.nodeWasLost();
    OpenReplica replica = replicas.replica(node.replica());
    if (replica != null) {
      replica.damages().add(node.firstExtent(), node.extents());
    }
  }

  // ---- host adapters

  private abstract class IoHost implements IoFailureHandler {
    @Override
    public final void ioFailed(String operation, int errno) {
      onFailure.accept(operation + " failed with errno " + errno);
    }
  }

  private final class GateHost extends IoHost implements SyncGate.Host {
    @Override
    public long[] appliedMarks() {
      return new long[] {operations.end().mark(), collected.end().mark(), nodeLog.end().mark()};
    }

    @Override
    public void durable(long[] marks) {
      operations.end().durable(marks[0]);
      collected.end().durable(marks[1]);
      nodeLog.end().durable(marks[2]);
    }
  }

  private final class EndHost extends IoHost implements LogEnd.Host {
    @Override
    public void spaceChanged() {
      room.look();
    }

    @Override
    public void listed() {
      operations.pump();
    }
  }

  private final class StreamHost extends IoHost implements LogStream.Host {
    private final boolean ofOperations;

    StreamHost(boolean ofOperations) {
      this.ofOperations = ofOperations;
    }

    @Override
    public boolean stillNeeded(Append append, int index) {
      if (append.oldPlaces == null) {
        // A META that its DELETE has overtaken would resurrect the replica.
        return !append.vouches() || !append.replica.isDropped();
      }
      return !append.replica.isDropped()
          && append.replica.content().holder(append.entries[index], append.oldPlaces[index])
              != null;
    }

    @Override
    public void applied(Append append, int index, long place) {
      replicas.applied(append, index, place);
    }

    @Override
    public List<LogEntry> takeProgress(int entriesMax) {
      // Progress must follow the writes it covers in the same stream.
      return ofOperations ? replicas.takeProgress(entriesMax) : List.of();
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
      room.needed();
    }

    @Override
    public void idle() {
      checkpointer.quiet();
    }
  }

  private final class NodeLogHost extends IoHost implements NodeLog.Host {
    @Override
    public void idle() {
      checkpointer.quiet();
      if (cache.wantsCheckpoint()) {
        room.look();
      }
    }

    @Override
    public void nodesWritten() {
      checkpointer.nodesWritten();
    }

    @Override
    public void spaceIsLow() {
      room.needed();
    }
  }

  private final class NodeHost implements NodeIo.Host {
    @Override
    public void reclaim(DeadNode node) {
      reclaimer.add(node);
    }

    @Override
    public void cleaningNeeded() {
      nodeLog.pumpSoon();
    }

    @Override
    public void nodeLost(LostNode node) {
      LogParts.this.nodeLost(node);
    }
  }

  private final class CollectorHost implements Collector.Host {
    @Override
    public OpenReplica replica(int number) {
      return replicas.replica(number);
    }

    @Override
    public void collected(int blocks) {
      counters.collected(blocks);
      room.look();
    }
  }

  private final class ReclaimerHost implements Reclaimer.Host {
    @Override
    public void reclaimed(DeadNode node, int units) {
      OpenReplica its = replicas.replica(node.replica());
      VolumeMap map = its == null ? null : its.content().map(Address.snapshot(node.name()));
      if (map != null) {
        map.reclaimed(units);
      }
    }

    @Override
    public void lessIsLive() {
      room.lessIsLive();
    }
  }

  private final class ScrubHost implements Scrubber.Host {
    @Override
    public OpenReplica replica(int number) {
      return replicas.replica(number);
    }

    @Override
    public void checkpointDamaged() {
      checkpointer.start();
    }
  }

  private final class CheckpointHost extends IoHost implements Checkpointer.Host {
    @Override
    public void pause() {
      operations.pause();
      collected.pause();
      nodeLog.pause();
    }

    @Override
    public boolean quiet() {
      return !operations.busy() && !collected.busy() && !nodeLog.busy();
    }

    @Override
    public void resume() {
      operations.resume();
      collected.resume();
      nodeLog.resume();
    }

    @Override
    public FrozenMaps freeze(FrozenMaps.LiveTable live) {
      List<VolumeMap> maps = new ArrayList<>();
      replicas.all().forEach(replica -> maps.addAll(replica.content().maps()));
      return cache.freeze(maps, live);
    }

    @Override
    public boolean reclaiming() {
      return reclaimer.left() > 0;
    }

    @Override
    public CheckpointRecord known(SegmentTable table, FrozenMaps maps) {
      List<ReplicaRecord> known = new ArrayList<>();
      for (OpenReplica replica : replicas.all()) {
        ReplicaContent content = replica.content();
        if (content.writtenMeta() != null) {
          known.add(ReplicaRecord.of(content, maps));
        }
      }
      return new CheckpointRecord(
          sequence.lsn(),
          sequence.lastSegment(),
          replicas.nextNumber(),
          scrubber.position(),
          segments.nodesLost(),
          table,
          known,
          reclaimer.all());
    }

    @Override
    public void thawed() {
      cache.thawed();
    }

    @Override
    public void segmentsFreed() {
      counters.checkpointed();
      operations.pump();
      collected.pump();
      nodeLog.pump();
      room.freed();
    }
  }
}
