package io.ashlar.model;

/** What each cluster feature level above {@link io.ashlar.model.FeatureLevel#MINIMUM} enables. */
public enum Feature {
  /** A whole disk is formatted with a GPT, and the store lies in its partition. */
  PARTITIONED_DISKS(9),

  /** Volumes and backups record the UID of their namespace, and the cluster its hand-overs. */
  NAMESPACE_OWNERS(9),

  /** The cluster keeps the keys of its repositories apart from the targets. */
  REPOSITORY_KEY_COPIES(9),
  /** The claims of one restore get their new volumes together. */
  JOINT_REPLACEMENTS(9),
  /** The cluster records how its data grows. */
  GROWTH_HISTORY(9),
  /** A schedule records a run that a user has requested. */
  REQUESTED_RUNS(9),
  /** The receipt of an operation records the parts of a restore of several claims. */
  DECLARED_RESTORES(9);

  private final int level;

  Feature(int level) {
    this.level = level;
  }

  /** The level that introduced the feature. */
  public int level() {
    return level;
  }

  public boolean enabledAt(int clusterLevel) {
    return clusterLevel >= level;
  }
}
