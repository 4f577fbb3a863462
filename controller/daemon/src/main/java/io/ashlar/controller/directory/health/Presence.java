package io.ashlar.controller.directory.health;

import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.NodeId;
import java.util.Optional;

/** Whether a node holds a replica that the record names. */
public enum Presence {
  PRESENT("present"),
  /** The node has not reported since it started, or not for a minute. */
  UNKNOWN("not reported by its node"),
  MISSING("not on the node's disks"),
  SHARD_MISSING("partly on a disk that is absent or has failed"),
  /** A node reports both causes in the same way. */
  CLONE_INCOMPLETE("incomplete: its source's replica there is not complete, or a disk is absent"),
  /** Recorded as in sync, but its disk was reset to an earlier state. */
  STALE("older than its last recorded writes"),
  /** Its node runs without it, its pool or its source. It is neither usable nor lost. */
  QUARANTINED("quarantined");

  private final String text;

  Presence(String text) {
    this.text = text;
  }

  /**
   * @param record read before the node listed its replicas
   */
  static Presence of(Member member, Membership record, Optional<ObservedReplica> listed) {
    Optional<ObservedReplica> replica =
        listed.filter(it -> it.incarnation() == member.incarnation());
    if (replica.isEmpty()) {
      return MISSING;
    }
    if (replica.get().quarantined()) {
      return QUARANTINED;
    }
    if (replica.get().shardMissing()) {
      return replica.get().needsSource() ? CLONE_INCOMPLETE : SHARD_MISSING;
    }
    return member.inSync() && replica.get().isOlderThan(record) ? STALE : PRESENT;
  }

  /** Whether data is known to be missing. */
  public boolean isDefect() {
    return switch (this) {
      case MISSING, SHARD_MISSING, CLONE_INCOMPLETE, STALE -> true;
      case PRESENT, UNKNOWN, QUARANTINED -> false;
    };
  }

  /** Whether nothing is known that keeps it from serving, or from being copied. */
  public boolean mayServe() {
    return switch (this) {
      case PRESENT, UNKNOWN -> true;
      case MISSING, SHARD_MISSING, CLONE_INCOMPLETE, STALE, QUARANTINED -> false;
    };
  }

  /** What this means in a pool with a quarantined disk, which may hold the missing data. */
  Presence inQuarantinedPool() {
    return switch (this) {
      case MISSING, SHARD_MISSING, CLONE_INCOMPLETE, QUARANTINED -> QUARANTINED;
      case PRESENT, UNKNOWN, STALE -> this;
    };
  }

  public String text() {
    return text;
  }

  public String describe(NodeId node) {
    return "the replica on " + node + " is " + text;
  }
}
