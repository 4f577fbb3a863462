package io.ashlar.model.internal;

/** What each cluster feature level enables. */
public enum Feature {
  /** Nodes probe the quality of their links, and the controller acts on their reports. */
  LINK_REPORTS(5);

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
