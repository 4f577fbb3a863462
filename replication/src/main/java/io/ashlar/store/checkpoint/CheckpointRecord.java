package io.ashlar.store.checkpoint;

import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Snapshot;
import io.ashlar.store.format.MetaCodec;
import io.ashlar.store.map.DeadNode;
import io.ashlar.store.map.FrozenMaps;
import io.ashlar.store.map.FrozenMaps.FrozenMap;
import io.ashlar.store.map.NodeWord;
import io.ashlar.store.map.Shard;
import io.ashlar.store.replica.ReplicaContent;
import io.ashlar.store.replica.SnapshotChain;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The complete state of a disk at one log sequence number (LSN), from which recovery starts. Stored
 * in the log, in pieces that the superblock lists. Little-endian, unpadded:
 *
 * <pre>
 * lsn 8 | lastSegment 8 | nextNumber 4 | scrubbed 4 (a segment; bit 31: an index page was lost) | segments 4, each: state 1 (0 free, 1 closed, 2 open, 3 free
 *   then, but with nodes of this checkpoint), if not 0: liveUnits 4, if 1 or 2: sequence 8, closedAt 8
 * | free segments in the order of their use 4, each 4
 * | replicas 4, each: number 4, meta 2 + bytes, mappedBlocks 8, highestVersion 8, letGo 8, storedUnits 8, sealed 1,
 *   shards 4, each: number 4, runs 1, each: first node 1, nodes 1, version 8 and word 8 of each; snapshots 4, each:
 *   number 4, version 8, flags 1 (1 deleted), and its map from mappedBlocks on
 * | dead nodes 4, each: replica 4, flags 1 (1 a leaf, 2 of sealed blocks), name 8, word 8
 * </pre>
 *
 * Live units exclude checkpoint records.
 */
public record CheckpointRecord(
    long lsn,
    long lastSegment,
    int nextNumber,
    int scrubbed,
    boolean nodesLost,
    SegmentTable segments,
    List<ReplicaRecord> replicas,
    List<DeadNode> deadNodes) {
  private static final int NODES_LOST = 1 << 31;
  private static final int SNAPSHOT_BYTES_MIN = 13 + 37;

  static final byte FREE = 0;
  public static final byte CLOSED = 1;

  /** Was open, or its summary was being written, when the checkpoint began. */
  public static final byte OPEN = 2;

  /** Was free when the checkpoint began, and then received some of its index pages. */
  public static final byte OPENED = 3;

  /** The segments; arrays are not copied. */
  public record SegmentTable(
      byte[] states, long[] sequences, int[] liveUnits, long[] closedAt, List<Integer> free) {
    static SegmentTable blank(int count) {
      List<Integer> all = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        all.add(i);
      }
      return new SegmentTable(
          new byte[count], new long[count], new int[count], new long[count], all);
    }
  }

  /** A replica; its metadata includes the latest progress. */
  public record ReplicaRecord(ReplicaMeta meta, FrozenMap map, List<SnapshotRecord> snapshots) {
    public static ReplicaRecord of(ReplicaContent content, FrozenMaps maps) {
      List<SnapshotRecord> kept = new ArrayList<>();
      for (SnapshotChain.Layer each : content.snapshots().all()) {
        kept.add(new SnapshotRecord(each.snapshot, each.merging(), maps.of(each.map)));
      }
      return new ReplicaRecord(content.currentMeta(), maps.of(content.map()), kept);
    }
  }

  /** A snapshot and its block map. */
  public record SnapshotRecord(Snapshot snapshot, boolean folding, FrozenMap map) {
    public void restore(SnapshotChain into) {
      into.add(snapshot).restore(map);
      if (folding) {
        into.markDeleted(snapshot.number());
      }
    }
  }

  /** The state of a newly formatted disk. */
  public static CheckpointRecord blank(int segmentCount) {
    return new CheckpointRecord(
        0, 0, 1, 0, false, SegmentTable.blank(segmentCount), List.of(), List.of());
  }

  /** Measures first and allocates once: with thousands of snapshots the record is very large. */
  ByteBuffer encode() {
    Encoder measured = new Encoder(null);
    encode(measured);
    Encoder out = new Encoder(ByteBuffer.allocate(measured.length).order(ByteOrder.LITTLE_ENDIAN));
    encode(out);
    return out.bytes.flip();
  }

  private void encode(Encoder out) {
    out.i64(lsn).i64(lastSegment).i32(nextNumber).i32(scrubbed | (nodesLost ? NODES_LOST : 0));
    out.i32(segments.states.length);
    for (int i = 0; i < segments.states.length; i++) {
      boolean opened = segments.states[i] == FREE && segments.liveUnits[i] != 0;
      out.u8(opened ? OPENED : segments.states[i]);
      if (opened || segments.states[i] != FREE) {
        out.i32(segments.liveUnits[i]);
      }
      if (segments.states[i] != FREE) {
        out.i64(segments.sequences[i]).i64(segments.closedAt[i]);
      }
    }
    out.i32(segments.free.size());
    segments.free.forEach(out::i32);
    out.i32(replicas.size());
    replicas.forEach(replica -> encode(replica, out));
    out.i32(deadNodes.size());
    for (DeadNode node : deadNodes) {
      int flags = (node.leaf() ? 1 : 0) | (node.sealed() ? 2 : 0);
      out.i32(node.replica()).u8(flags).i64(node.name()).i64(node.word());
    }
  }

  private static void encode(ReplicaRecord replica, Encoder out) {
    ByteBuffer meta = MetaCodec.encode(replica.meta);
    out.i32(replica.map.replica()).i16(meta.remaining()).put(meta);
    encode(replica.map, out);
    out.i32(replica.snapshots.size());
    for (SnapshotRecord each : replica.snapshots) {
      out.i32(each.snapshot.number()).i64(each.snapshot.version()).u8(each.folding ? 1 : 0);
      encode(each.map, out);
    }
  }

  private static void encode(FrozenMap map, Encoder out) {
    out.i64(map.mappedBlocks()).i64(map.highestVersion()).i64(map.letGo());
    out.i64(map.storedUnits()).u8(map.sealed() ? 1 : 0);
    out.i32(map.shards().size());
    for (Shard shard : map.shards().values()) {
      out.i32(shard.number());
      int runsAt = out.length;
      out.u8(0);
      int runs = encodeRuns(shard, out);
      out.setU8(runsAt, runs);
    }
  }

  /** Run-length encodes a map root and returns the number of runs. Trims produce long runs. */
  private static int encodeRuns(Shard shard, Encoder out) {
    int runs = 0;
    int first = 0;
    while (first < Shard.MIDS) {
      int next = first + 1;
      while (next < Shard.MIDS
          && shard.version(next) == shard.version(first)
          && shard.word(next) == shard.word(first)) {
        next++;
      }
      if (shard.version(first) != 0 || shard.word(first) != NodeWord.NONE) {
        out.u8(first).u8(next - first).i64(shard.version(first)).i64(shard.word(first));
        runs++;
      }
      first = next;
    }
    return runs;
  }

  /** Returns null if the record is malformed or has a different segment count. */
  public static CheckpointRecord decode(ByteBuffer source, int segmentCount) {
    try {
      CheckpointRecord record = read(source.slice().order(ByteOrder.LITTLE_ENDIAN));
      return record != null && record.segments.states.length == segmentCount ? record : null;
    } catch (BufferUnderflowException | IllegalArgumentException | IllegalStateException notOne) {
      return null;
    }
  }

  private static CheckpointRecord read(ByteBuffer in) {
    long lsn = in.getLong();
    long lastSegment = in.getLong();
    int nextNumber = in.getInt();
    int scrubbed = in.getInt();
    SegmentTable segments = readSegments(in);
    List<ReplicaRecord> replicas = new ArrayList<>();
    for (int i = count(in, 4); i > 0; i--) {
      ReplicaRecord replica = readReplica(in);
      if (replica == null) {
        return null;
      }
      replicas.add(replica);
    }
    List<DeadNode> dead = new ArrayList<>();
    for (int i = count(in, 21); i > 0; i--) {
      int replica = in.getInt();
      int flags = in.get();
      boolean sealed = (flags & 2) != 0;
      dead.add(new DeadNode(replica, (flags & 1) != 0, sealed, in.getLong(), in.getLong()));
    }
    return new CheckpointRecord(
        lsn,
        lastSegment,
        nextNumber,
        scrubbed & ~NODES_LOST,
        (scrubbed & NODES_LOST) != 0,
        segments,
        replicas,
        dead);
  }

  private static SegmentTable readSegments(ByteBuffer in) {
    SegmentTable table = SegmentTable.blank(count(in, 1));
    for (int i = 0; i < table.states.length; i++) {
      table.states[i] = in.get();
      if (table.states[i] != FREE) {
        table.liveUnits[i] = in.getInt();
      }
      if (table.states[i] == CLOSED || table.states[i] == OPEN) {
        table.sequences[i] = in.getLong();
        table.closedAt[i] = in.getLong();
      }
    }
    table.free.clear();
    for (int i = count(in, 4); i > 0; i--) {
      table.free.add(in.getInt());
    }
    return table;
  }

  private static ReplicaRecord readReplica(ByteBuffer in) {
    int number = in.getInt();
    int metaBytes = Short.toUnsignedInt(in.getShort());
    if (metaBytes > in.remaining()) {
      return null;
    }
    ReplicaMeta meta = MetaCodec.decode(in.slice(in.position(), metaBytes));
    in.position(in.position() + metaBytes);
    FrozenMap map = readMap(in, number, 0);
    List<SnapshotRecord> snapshots = new ArrayList<>();
    for (int i = count(in, SNAPSHOT_BYTES_MIN); i > 0; i--) {
      Snapshot snapshot = new Snapshot(in.getInt(), in.getLong());
      boolean folding = in.get() != 0;
      snapshots.add(new SnapshotRecord(snapshot, folding, readMap(in, number, snapshot.number())));
    }
    return meta == null ? null : new ReplicaRecord(meta, map, snapshots);
  }

  private static FrozenMap readMap(ByteBuffer in, int replica, int snapshot) {
    long mapped = in.getLong();
    long highest = in.getLong();
    long letGo = in.getLong();
    long storedUnits = in.getLong();
    boolean sealed = in.get() != 0;
    TreeMap<Integer, Shard> shards = new TreeMap<>();
    for (int i = count(in, 5); i > 0; i--) {
      Shard shard = new Shard(in.getInt());
      for (int runs = in.get(); runs > 0; runs--) {
        int first = in.get();
        int end = first + in.get();
        long version = in.getLong();
        long word = in.getLong();
        for (int mid = first; mid < Math.min(end, Shard.MIDS); mid++) {
          shard.setVersion(mid, version);
          shard.setWord(mid, word);
        }
      }
      shards.put(shard.number(), shard);
    }
    return new FrozenMap(replica, snapshot, mapped, highest, letGo, storedUnits, sealed, shards);
  }

  /** Reads an element count, rejecting one that the remaining bytes cannot hold. */
  private static int count(ByteBuffer in, int bytesEach) {
    int count = in.getInt();
    if (count < 0 || count > in.remaining() / bytesEach) {
      throw new IllegalArgumentException("Invalid element count: " + count);
    }
    return count;
  }

  /** An encoder that only measures if it has no buffer. */
  private static final class Encoder {
    private final ByteBuffer bytes;
    private int length;

    Encoder(ByteBuffer bytes) {
      this.bytes = bytes;
    }

    /** Counts the bytes, and returns whether to write them. */
    private boolean advance(int more) {
      length = Math.addExact(length, more);
      return bytes != null;
    }

    Encoder u8(int value) {
      if (advance(1)) {
        bytes.put((byte) value);
      }
      return this;
    }

    Encoder i16(int value) {
      if (advance(2)) {
        bytes.putShort((short) value);
      }
      return this;
    }

    Encoder i32(int value) {
      if (advance(4)) {
        bytes.putInt(value);
      }
      return this;
    }

    Encoder i64(long value) {
      if (advance(8)) {
        bytes.putLong(value);
      }
      return this;
    }

    Encoder put(ByteBuffer more) {
      if (advance(more.remaining())) {
        bytes.put(more);
      }
      return this;
    }

    void setU8(int at, int value) {
      if (bytes != null) {
        bytes.put(at, (byte) value);
      }
    }
  }
}
