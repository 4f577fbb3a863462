package io.ashlar.controller.state;

import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.StoredAs;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * When a coordinator evicted a replica. Only advice reads it: the replica lacks the writes since.
 *
 * @param lastInSync the member's at that time, which tells this eviction from a later one
 */
public record EvictionTime(
    @StoredAs(value = "incarnation", identity = true) long incarnation,
    @StoredAs("lastInSync") long lastInSync,
    @StoredAs("millis") long millis) {

  /** Adds the evictions of a membership change, and drops those that have ended. */
  public static VolumeRecord recorded(Membership before, VolumeRecord after, long nowMillis) {
    List<EvictionTime> times = new ArrayList<>();
    for (Member member : after.membership().members()) {
      if (member.inSync()) {
        continue;
      }
      if (before.inSync().contains(member.replica())) {
        times.add(new EvictionTime(member.incarnation(), member.lastInSync(), nowMillis));
      } else {
        of(after, member).ifPresent(times::add);
      }
    }
    return after.withEvictions(times);
  }

  /** Empty if no coordinator has evicted it, or one did below feature level 8. */
  public static Optional<EvictionTime> of(VolumeRecord volume, Member member) {
    return volume.evictions().stream()
        .filter(
            it -> it.incarnation == member.incarnation() && it.lastInSync == member.lastInSync())
        .findFirst();
  }
}
