package io.ashlar.model;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** What a coordinator relies on in a membership. Both simulators check every transition. Pure. */
public final class MembershipValidation {
  private MembershipValidation() {}

  /** Completes a sentence whose subject is the record. */
  public static Optional<String> violation(Membership membership) {
    if (lacksRollbackSnapshot(membership)) {
      return Optional.of(
          "names a rollback to snapshot %d, which the volume lacks"
              .formatted(membership.rollback()));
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

  public static boolean lacksRollbackSnapshot(Membership membership) {
    return membership.rollback() != 0 && membership.snapshot(membership.rollback()).isEmpty();
  }
}
