package io.ashlar.controller.cluster;

import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.state.ReplicaTombstone;
import io.ashlar.model.Member;
import io.ashlar.model.VolumeId;

/**
 * Replica tombstones: durable intents to delete replicas, which outlive the volume's record.
 * Thread-safe.
 */
public final class ReplicaTombstones {
  private final Records<ReplicaTombstone> records;

  ReplicaTombstones(Records<ReplicaTombstone> records) {
    this.records = records;
  }

  /** Idempotent. */
  public void add(VolumeId volume, Member member) {
    ReplicaTombstone tombstone = of(volume, member);
    records.create(tombstone.key(), tombstone);
  }

  public void remove(VolumeId volume, Member member) {
    records.get(of(volume, member).key()).ifPresent(records::delete);
  }

  private static ReplicaTombstone of(VolumeId volume, Member member) {
    return new ReplicaTombstone(volume, member.replica(), member.incarnation(), member.node());
  }
}
