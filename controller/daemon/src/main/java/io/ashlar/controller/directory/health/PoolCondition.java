package io.ashlar.controller.directory.health;

/** Whether a node's pool works, by the node's heartbeats. */
public enum PoolCondition {
  WORKING,
  /** No disk of it works, so its replicas are rebuilt at once. */
  FAILED,
  /** The daemon runs without it until a retry. Its replicas are waited for. */
  QUARANTINED,
  /** It is not open, and a daemon that has just started has yet to say why. */
  UNEXPLAINED;

  /** Whether it can take or serve replicas. */
  public boolean isOpen() {
    return switch (this) {
      case WORKING -> true;
      case FAILED, QUARANTINED, UNEXPLAINED -> false;
    };
  }
}
