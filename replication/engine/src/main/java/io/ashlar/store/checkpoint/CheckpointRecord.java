package io.ashlar.store.checkpoint;

import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Snapshot;
import io.ashlar.store.format.MetaCodec;
import io.ashlar.store.map.DeadNode;
import io.ashlar.store.map.FrozenMaps;
import io.ashlar.store.map.FrozenMaps.FrozenMap;
import io.ashlar.store.map.Shard;
import io.ashlar.store.replica.ReplicaContent;
import io.ashlar.store.replica.SnapshotChain;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;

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
 * | in format 6: see BufferSection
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
    List<DeadNode> deadNodes,
    BufferSection buffer) {
  static final int NODES_LOST = 1 << 31;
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
        0,
        0,
        1,
        0,
        false,
        SegmentTable.blank(segmentCount),
        List.of(),
        List.of(),
        BufferSection.NONE);
  }

  /** The same for a record that is read piece by piece. */
  public static CheckpointRecord decode(
      int lengthBytes, Supplier<ByteBuffer> pieces, int segmentCount) {
    try {
      CheckpointRecord record = read(new RecordInput(lengthBytes, pieces));
      return record != null && record.segments.states.length == segmentCount ? record : null;
    } catch (BufferUnderflowException | IllegalArgumentException | IllegalStateException notOne) {
      return null;
    }
  }

  private static CheckpointRecord read(RecordInput in) {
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
    List<DeadNode> dead = DeadNode.newList();
    for (int i = count(in, 21); i > 0; i--) {
      dead.add(DeadNode.of(in.getInt(), in.get(), in.getLong(), in.getLong()));
    }
    return new CheckpointRecord(
        lsn,
        lastSegment,
        nextNumber,
        scrubbed & ~NODES_LOST,
        (scrubbed & NODES_LOST) != 0,
        segments,
        replicas,
        dead,
        in.remaining() > 0 ? BufferSection.read(in) : BufferSection.NONE);
  }

  private static SegmentTable readSegments(RecordInput in) {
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

  private static ReplicaRecord readReplica(RecordInput in) {
    int number = in.getInt();
    int metaBytes = Short.toUnsignedInt(in.getShort());
    ReplicaMeta meta = MetaCodec.decode(in.bytes(metaBytes));
    FrozenMap map = readMap(in, number, 0);
    List<SnapshotRecord> snapshots = new ArrayList<>();
    for (int i = count(in, SNAPSHOT_BYTES_MIN); i > 0; i--) {
      Snapshot snapshot = new Snapshot(in.getInt(), in.getLong());
      boolean folding = in.get() != 0;
      snapshots.add(new SnapshotRecord(snapshot, folding, readMap(in, number, snapshot.number())));
    }
    return meta == null ? null : new ReplicaRecord(meta, map, snapshots);
  }

  private static FrozenMap readMap(RecordInput in, int replica, int snapshot) {
    long mapped = in.getLong();
    long highest = in.getLong();
    long letGo = in.getLong();
    long storedUnits = in.getLong();
    boolean sealed = in.get() != 0;
    TreeMap<Integer, Shard> shards = new TreeMap<>();
    for (int i = count(in, 5); i > 0; i--) {
      int number = in.getInt();
      long[] versions = new long[Shard.MIDS];
      long[] words = new long[Shard.MIDS];
      for (int runs = in.get(); runs > 0; runs--) {
        int first = in.get();
        int end = first + in.get();
        long version = in.getLong();
        long word = in.getLong();
        for (int mid = first; mid < Math.min(end, Shard.MIDS); mid++) {
          versions[mid] = version;
          words[mid] = word;
        }
      }
      shards.put(number, Shard.of(number, versions, words));
    }
    return new FrozenMap(replica, snapshot, mapped, highest, letGo, storedUnits, sealed, shards);
  }

  /** Reads an element count, rejecting one that the remaining bytes cannot hold. */
  static int count(RecordInput in, int bytesEach) {
    int count = in.getInt();
    if (count < 0 || count > in.remaining() / bytesEach) {
      throw new IllegalArgumentException("Invalid element count: " + count);
    }
    return count;
  }
}
