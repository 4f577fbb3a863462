package io.ashlar.controller.state;

import io.ashlar.model.Address;
import io.ashlar.model.EpochBudget;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import java.util.HashSet;
import java.util.Set;

/** The bounds of a volume's epochs and snapshot numbers, as the controller applies them. Pure. */
public final class Counters {
  private static final String WAY_OUT = "'ashlar status' says how to renew it";

  /** 18 hours at one snapshot a second. */
  private static final int TAG_DISTANCE = 1 << 16;

  private Counters() {}

  /**
   * Skips a number with the {@link Address} tag of the volume, or of a snapshot that it still has.
   */
  public static int nextSnapshotNumber(VolumeRecord volume) {
    Set<Integer> taken = new HashSet<>(Set.of(0));
    volume.snapshots().all().forEach(it -> taken.add(Address.tag(it.number())));
    volume.membership().snapshots().forEach(it -> taken.add(Address.tag(it.number())));
    for (long next = volume.snapshots().lastNumber() + 1L; next <= Snapshot.NUMBER_MAX; next++) {
      if (!taken.contains(Address.tag((int) next))) {
        return (int) next;
      }
    }
    throw exhausted(volume, "has used all its snapshot numbers");
  }

  /**
   * A replica cannot reuse a deleted snapshot's tag until it has merged that snapshot. So the
   * numbers skip the tag if they were about to reach it.
   */
  public static int lastNumberAfterDeleting(int deleted, int lastNumber) {
    int ahead = Address.tag(deleted - lastNumber);
    return ahead <= TAG_DISTANCE
        ? (int) Math.min((long) lastNumber + ahead, Snapshot.NUMBER_MAX)
        : lastNumber;
  }

  public static boolean isAttachable(VolumeRecord volume) {
    // The attachment and its coordinator take one epoch each.
    return volume.membership().epoch() + 2L < EpochBudget.NO_ATTACHMENTS.firstEpoch();
  }

  public static void requireAttachable(VolumeRecord volume) {
    if (!isAttachable(volume)) {
      throw exhausted(volume, "cannot be attached, because its last epochs are kept for a backup");
    }
  }

  public static void requireSnapshotPossible(VolumeRecord volume) {
    if (volume.membership().epoch() >= Version.EPOCH_MAX - 2) {
      throw exhausted(volume, "has used all its epochs");
    }
  }

  /** Work on a volume in use takes no epoch. */
  public static boolean allowsBackgroundWork(VolumeRecord volume) {
    return volume.membership().inUse()
        || !EpochBudget.NO_BACKGROUND_WORK.isReachedBy(volume.membership());
  }

  public static void requireBackgroundWork(VolumeRecord volume) {
    if (!allowsBackgroundWork(volume)) {
      throw exhausted(
          volume, "has too few epochs left for scheduled snapshots while it is detached");
    }
  }

  public static boolean isHalfUsed(VolumeRecord volume) {
    return EpochBudget.HALF_USED.isReachedBy(volume.membership())
        || volume.snapshots().lastNumber() >= Snapshot.NUMBER_MAX / 2;
  }

  private static RefusedException exhausted(VolumeRecord volume, String problem) {
    return new RefusedException(
        RefusedException.Kind.WRONG_STATE,
        "volume %s %s; %s",
        volume.spec().name(),
        problem,
        WAY_OUT);
  }
}
