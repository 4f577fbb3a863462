package io.ashlar.model;

import java.util.Optional;

/** How the membership changes when one of several differing in-sync replicas is kept. */
public final class DivergenceRules {
  /**
   * As a member's {@code lastInSync}: nothing of the replica is known to be right, not even what a
   * linked clone inherits or reads from it. No write has this version, since epochs start at 1.
   */
  public static final long DIVERGED = Version.of(0, 1);

  private DivergenceRules() {}

  /**
   * The replica is the volume, and every other one is compared with it in full and overwritten
   * where it differs. The new epoch ends any maintenance coordinator.
   */
  public static Membership keeping(Membership before, long replica) {
    Invariants.check(!before.inUse(), "the volume is attached");
    Invariants.check(before.inSync().contains(replica), "%s is not in sync", replica);
    // Unlike a promoted replica, this one was in sync, so the settled version still holds.
    return MembershipRules.following(before, replica, DIVERGED)
        .withSettled(before.settled())
        .withCoordinator(Optional.empty())
        .withEpoch(before.epoch() + 1);
  }
}
