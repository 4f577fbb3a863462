package io.ashlar.store.checkpoint;

import io.ashlar.store.map.BufferBudget.Mode;
import io.ashlar.store.map.UpdateRun;
import io.ashlar.store.replica.ReplicaContent;
import io.ashlar.store.replica.SnapshotChain;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The part of a {@link CheckpointRecord} that describes the buffered map updates. A record has it
 * unless the mode is {@link Mode#OFF}. Little-endian, unpadded:
 *
 * <pre>
 * buffers 1 | snapshots 4, each: replica 4, number 4, after 8, until 8
 * | runs 4, each: replica 4, number 8, length 4, highestWrite 8
 * </pre>
 *
 * The runs follow the record in that order: see {@link StoredRun}.
 *
 * @param frozen the content of the runs; empty in a section that was read
 */
public record BufferSection(
    Mode mode, List<SnapshotRow> snapshots, List<StoredRun> runs, List<UpdateRun> frozen) {
  public static final BufferSection NONE =
      new BufferSection(Mode.OFF, List.of(), List.of(), List.of());

  static final int ROW_BYTES = 24;

  /** The lifetime of a snapshot whose replica has runs. */
  public record SnapshotRow(int replica, int number, SnapshotChain.Lifetime lifetime) {}

  /** Captures the buffers as they are now. */
  public static BufferSection of(Mode mode, List<ReplicaContent> replicas) {
    BufferSection section =
        new BufferSection(mode, new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    replicas.stream().filter(it -> !it.map().buffer().isEmpty()).forEach(section::add);
    return section;
  }

  private void add(ReplicaContent replica) {
    for (SnapshotChain.Layer layer : replica.snapshots().all()) {
      snapshots.add(new SnapshotRow(replica.number(), layer.snapshot.number(), layer.lifetime()));
    }
    for (UpdateRun run : replica.map().buffer().freeze()) {
      runs.add(StoredRun.of(replica.number(), run));
      frozen.add(run);
    }
  }

  static BufferSection read(RecordInput in) {
    boolean buffers = in.get() != 0;
    List<SnapshotRow> snapshots = new ArrayList<>();
    for (int i = CheckpointRecord.count(in, ROW_BYTES); i > 0; i--) {
      snapshots.add(
          new SnapshotRow(
              in.getInt(), in.getInt(), new SnapshotChain.Lifetime(in.getLong(), in.getLong())));
    }
    List<StoredRun> runs = new ArrayList<>();
    for (int i = CheckpointRecord.count(in, ROW_BYTES); i > 0; i--) {
      runs.add(new StoredRun(in.getInt(), in.getLong(), in.getInt(), in.getLong()));
    }
    return new BufferSection(new Mode(buffers, !runs.isEmpty()), snapshots, runs, List.of());
  }

  boolean isStored() {
    return !mode.equals(Mode.OFF);
  }

  int runBytes() {
    return Math.toIntExact(runs.stream().mapToLong(StoredRun::lengthBytes).sum());
  }

  public void restoreLifetimes(Map<Integer, ReplicaContent> replicas) {
    for (SnapshotRow row : snapshots) {
      replicas.get(row.replica).snapshots().restoreLifetime(row.number, row.lifetime);
    }
  }
}
