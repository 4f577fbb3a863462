package io.ashlar.model;

/**
 * What a volume may still do with its epochs. Work stops in the order of its importance, so that
 * the last epochs remain for repairs and for the backup that renews the volume. Pure.
 */
public enum EpochBudget {
  /** Half of the regular epochs are used, which is reported. */
  HALF_USED(Version.RESERVE_EPOCH / 2),
  /** Each epoch holds only 4 GiB of writes. */
  ON_RESERVE(Version.RESERVE_EPOCH),
  /** No coordinator is opened for a scheduled snapshot or comparison. */
  NO_BACKGROUND_WORK(Version.EPOCH_MAX - (1 << 16)),
  /** The volume takes no writes. The rest outlasts several recoveries of its record. */
  NO_ATTACHMENTS(Version.EPOCH_MAX - (1 << 15));

  private final int firstEpoch;

  EpochBudget(int firstEpoch) {
    this.firstEpoch = firstEpoch;
  }

  public int firstEpoch() {
    return firstEpoch;
  }

  public boolean isReachedBy(Membership membership) {
    return membership.epoch() >= firstEpoch;
  }
}
