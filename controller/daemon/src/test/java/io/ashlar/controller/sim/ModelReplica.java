package io.ashlar.controller.sim;

import io.ashlar.controller.directory.health.Corruption;
import io.ashlar.controller.directory.health.ObservedReplica;
import io.ashlar.controller.directory.health.SnapshotSpace;
import io.ashlar.controller.placement.space.PoolId;
import io.ashlar.model.Member;
import io.ashlar.model.ReplicaVersions;
import io.ashlar.model.Snapshot;
import io.ashlar.model.View;
import io.ashlar.quarantine.Culprit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;

/** A replica that counts bytes and holds no blocks. */
final class ModelReplica {
  final ModelNode node;
  final ModelPool pool;
  final Truth volume;
  final long replica;
  final long incarnation;
  long sizeBytes;
  View promise;

  /** As {@link Truth#writes}; -1 if it holds no consistent state. */
  long writes;

  /** The version of its last write; only a {@link ModelMachine} reports it. */
  long reached;

  /** The version that its coordinator has last told it to be settled. */
  long watermark;

  long storedBytes;
  boolean resyncing;
  boolean shardMissing;
  boolean needsSource;

  /** The replica that it reads while it needs its source. */
  Optional<ModelReplica> base = Optional.empty();

  /** A linked replica that has not begun to copy its source. */
  boolean shares;

  /** Its source's replica is incomplete, so it accepts no connection. */
  boolean awaitsSource;

  final Set<Long> corrupt = new TreeSet<>();

  /** The extents in which it silently lacks a write, which only a comparison reveals. */
  final Set<Long> forgotten = new TreeSet<>();

  long writesWhenForgetting;

  /** With the bytes that only each one holds, oldest first. */
  final SequencedMap<Snapshot, Long> snapshots = new LinkedHashMap<>();

  ModelReplica(ModelNode node, Truth volume, Member member, long sizeBytes, View promise) {
    this.node = node;
    this.pool = node.pools.get(member.pool());
    this.volume = volume;
    this.replica = member.replica();
    this.incarnation = member.incarnation();
    this.sizeBytes = sizeBytes;
    this.promise = promise;
  }

  boolean isQuarantined() {
    return node.crashes.isQuarantined(Culprit.replica(volume.id))
        || (needsSource && base.isPresent() && base.get().isQuarantined());
  }

  boolean isWhole() {
    return !resyncing && !shardMissing && !awaitsSource;
  }

  long snapshotBytes() {
    long bytes = 0;
    for (long held : snapshots.values()) {
      bytes += held;
    }
    return bytes;
  }

  long bytes() {
    return storedBytes + snapshotBytes();
  }

  void promise(View view) {
    if (view.epoch() > promise.epoch()) {
      promise = view;
      node.changed(this);
    }
  }

  ObservedReplica observed() {
    return new ObservedReplica(
        volume.id,
        incarnation,
        promise.epoch(),
        !isWhole(),
        shardMissing || awaitsSource,
        storedBytes,
        storedBytes,
        snapshotBytes(),
        snapshotBytes(),
        new Corruption(corrupt.size(), List.copyOf(corrupt)),
        SnapshotSpace.UNKNOWN,
        pool.diskClass,
        needsSource,
        versions(),
        isQuarantined());
  }

  Optional<ReplicaVersions> versions() {
    long settled = Math.max(reached, watermark);
    return node.machine.map(_ -> new ReplicaVersions(reached, settled, settled, reached, true));
  }

  @Override
  public String toString() {
    return "%s%s(writes=%d %dM%s%s%s)"
        .formatted(
            new PoolId(node.id, pool.diskClass),
            node.up ? "" : " down",
            writes,
            bytes() >> 20,
            resyncing ? " resyncing" : "",
            shardMissing ? " shard missing" : "",
            corrupt.isEmpty() ? "" : " corrupt " + corrupt);
  }
}
