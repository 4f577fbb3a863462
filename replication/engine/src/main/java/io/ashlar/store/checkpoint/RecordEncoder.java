package io.ashlar.store.checkpoint;

import io.ashlar.store.checkpoint.CheckpointRecord.ReplicaRecord;
import io.ashlar.store.checkpoint.CheckpointRecord.SegmentTable;
import io.ashlar.store.checkpoint.CheckpointRecord.SnapshotRecord;
import io.ashlar.store.format.MetaCodec;
import io.ashlar.store.map.DeadNode;
import io.ashlar.store.map.FrozenMaps.FrozenMap;
import io.ashlar.store.map.NodeWord;
import io.ashlar.store.map.Shard;
import io.ashlar.store.map.UpdateRun;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Encodes a {@link CheckpointRecord} part by part, because it can be very large. Single use. */
final class RecordEncoder {
  private static final int ROWS_IN_PART = 4096;

  private final CheckpointRecord record;
  private final ArrayDeque<Runnable> parts = new ArrayDeque<>();
  private ByteBuffer out = ByteBuffer.allocate(0);
  private int length;

  RecordEncoder(CheckpointRecord record) {
    this.record = record;
    SegmentTable table = record.segments();
    parts.add(this::head);
    addList(table.states().length, this::segment);
    addList(table.free().size(), i -> room(4).putInt(table.free().get(i)));
    parts.add(() -> room(4).putInt(record.replicas().size()));
    for (ReplicaRecord replica : record.replicas()) {
      parts.add(() -> replica(replica));
      replica.snapshots().forEach(each -> parts.add(() -> snapshot(each)));
    }
    addList(record.deadNodes().size(), i -> deadNode(record.deadNodes().get(i)));
    if (record.buffer().isStored()) {
      addBufferSection(record.buffer());
    }
    for (Runnable part : parts) {
      encode(part);
      length = Math.addExact(length, out.remaining());
    }
    out.limit(0);
    addRuns(record.buffer());
  }

  private void addBufferSection(BufferSection buffer) {
    parts.add(() -> room(1).put((byte) (buffer.mode().buffers() ? 1 : 0)));
    addList(
        buffer.snapshots().size(),
        i -> {
          BufferSection.SnapshotRow row = buffer.snapshots().get(i);
          room(8).putInt(row.replica()).putInt(row.number());
          room(16).putLong(row.lifetime().after()).putLong(row.lifetime().until());
        });
    addList(
        buffer.runs().size(),
        i -> {
          StoredRun run = buffer.runs().get(i);
          room(12).putInt(run.replica()).putLong(run.number());
          room(12).putInt(run.lengthBytes()).putLong(run.highestWrite());
        });
  }

  private void addRuns(BufferSection buffer) {
    for (int i = 0; i < buffer.runs().size(); i++) {
      StoredRun stored = buffer.runs().get(i);
      UpdateRun run = buffer.frozen().get(i);
      parts.add(() -> stored.encode(run, record.lsn(), room(stored.lengthBytes())));
    }
  }

  /** Of the record, without the runs that follow it. */
  int length() {
    return length;
  }

  /** Fills the buffer with the next bytes. */
  void next(ByteBuffer into) {
    while (into.hasRemaining()) {
      if (!out.hasRemaining()) {
        encode(parts.remove());
      }
      int count = Math.min(into.remaining(), out.remaining());
      into.put(out.slice(out.position(), count));
      out.position(out.position() + count);
    }
  }

  private void encode(Runnable part) {
    out.clear();
    part.run();
    out.flip();
  }

  private ByteBuffer room(int bytes) {
    if (out.remaining() < bytes) {
      out =
          ByteBuffer.allocate(2 * (out.position() + bytes))
              .order(ByteOrder.LITTLE_ENDIAN)
              .put(out.flip());
    }
    return out;
  }

  private void addList(int count, IntConsumer row) {
    parts.add(() -> room(4).putInt(count));
    for (int i = 0; i < count; i += ROWS_IN_PART) {
      int first = i;
      parts.add(() -> IntStream.range(first, Math.min(count, first + ROWS_IN_PART)).forEach(row));
    }
  }

  private void head() {
    room(20).putLong(record.lsn()).putLong(record.lastSegment()).putInt(record.nextNumber());
    room(4).putInt(record.scrubbed() | (record.nodesLost() ? CheckpointRecord.NODES_LOST : 0));
  }

  private void segment(int i) {
    SegmentTable table = record.segments();
    if (table.states()[i] != CheckpointRecord.FREE) {
      room(5).put(table.states()[i]).putInt(table.liveUnits()[i]);
      room(16).putLong(table.sequences()[i]).putLong(table.closedAt()[i]);
    } else if (table.liveUnits()[i] != 0) {
      room(5).put(CheckpointRecord.OPENED).putInt(table.liveUnits()[i]);
    } else {
      room(1).put(CheckpointRecord.FREE);
    }
  }

  private void replica(ReplicaRecord replica) {
    ByteBuffer meta = MetaCodec.encode(replica.meta());
    room(6).putInt(replica.map().replica()).putShort((short) meta.remaining());
    room(meta.remaining()).put(meta);
    map(replica.map());
    room(4).putInt(replica.snapshots().size());
  }

  private void snapshot(SnapshotRecord each) {
    room(12).putInt(each.snapshot().number()).putLong(each.snapshot().version());
    room(1).put((byte) (each.folding() ? 1 : 0));
    map(each.map());
  }

  private void map(FrozenMap map) {
    room(24).putLong(map.mappedBlocks()).putLong(map.highestVersion()).putLong(map.letGo());
    room(9).putLong(map.storedUnits()).put((byte) (map.sealed() ? 1 : 0));
    room(4).putInt(map.shards().size());
    map.shards().values().forEach(this::root);
  }

  private void root(Shard shard) {
    int runsAt = room(5).putInt(shard.number()).put((byte) 0).position() - 1;
    int runs = 0;
    for (int first = 0; first < Shard.MIDS; first = shard.endOfRun(first)) {
      if (shard.version(first) != 0 || shard.word(first) != NodeWord.NONE) {
        room(2).put((byte) first).put((byte) (shard.endOfRun(first) - first));
        room(16).putLong(shard.version(first)).putLong(shard.word(first));
        runs++;
      }
    }
    out.put(runsAt, (byte) runs);
  }

  private void deadNode(DeadNode node) {
    room(5).putInt(node.replica()).put((byte) node.flags());
    room(16).putLong(node.name()).putLong(node.word());
  }
}
