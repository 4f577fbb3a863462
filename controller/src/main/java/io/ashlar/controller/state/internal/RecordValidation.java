package io.ashlar.controller.state.internal;

import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.Snapshot;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * What a coordinator relies on in a volume's record. No transition breaks these rules, so only an
 * edit or a bug does. Pure.
 */
public final class RecordValidation {
  private RecordValidation() {}

  /** Completes a sentence whose subject is the record. */
  public static Optional<String> violation(VolumeRecord record) {
    if (!record.exists()) {
      return Optional.empty();
    }
    Membership membership = record.membership();
    if (lacksRollbackSnapshot(record)) {
      return Optional.of(
          "names a rollback to snapshot %d, which the volume lacks"
              .formatted(membership.rollback()));
    }
    if (record.spec().sizeBytes() <= 0) {
      return Optional.of("has a size of %d bytes".formatted(record.spec().sizeBytes()));
    }
    Set<Long> replicas = new HashSet<>();
    for (Member member : membership.members()) {
      if (!replicas.add(member.replica())) {
        return Optional.of("lists replica %x twice".formatted(member.replica()));
      }
    }
    int previous = 0;
    for (Snapshot snapshot : membership.snapshots()) {
      if (snapshot.number() <= previous) {
        return Optional.of("lists snapshot %d out of order".formatted(snapshot.number()));
      }
      previous = snapshot.number();
    }
    return Optional.empty();
  }

  public static boolean lacksRollbackSnapshot(VolumeRecord record) {
    int rollback = record.membership().rollback();
    return rollback != 0 && record.membership().snapshot(rollback).isEmpty();
  }

  /** Before a node gets the record, or the volume. */
  public static void require(VolumeRecord record) {
    Optional<String> violation = violation(record);
    if (violation.isPresent()) {
      throw new RefusedException(
          RefusedException.Kind.WRONG_STATE,
          "volume %s is quarantined, because its record %s. 'ashlar status' shows the remedy",
          record.id(),
          violation.get());
    }
  }
}
