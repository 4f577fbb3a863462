package io.ashlar.controller.reconcile;

import io.ashlar.controller.state.Grave;
import io.ashlar.controller.store.Records;
import io.ashlar.model.Member;
import io.ashlar.model.VolumeId;

/**
 * Replica tombstones: durable intents to delete replicas, which outlive the volume's record.
 * Thread-safe.
 */
public final class ReplicaTombstones {
  private final Records<Grave> records;

  ReplicaTombstones(Records<Grave> records) {
    this.records = records;
  }

  /** Idempotent. */
  public void add(VolumeId volume, Member member) {
    Grave tombstone = of(volume, member);
    records.create(tombstone.key(), tombstone);
  }

  public void remove(VolumeId volume, Member member) {
    records.get(of(volume, member).key()).ifPresent(records::delete);
  }

  private static Grave of(VolumeId volume, Member member) {
    return new Grave(volume, member.replica(), member.incarnation(), member.node());
  }
}
