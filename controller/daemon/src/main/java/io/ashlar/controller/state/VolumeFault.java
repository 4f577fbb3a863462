package io.ashlar.controller.state;

/** Something wrong with a volume that its record does not show. */
public record VolumeFault(Kind kind, String detail) {
  /** With the reason that events and CSI health entries carry. */
  public enum Kind {
    DEAD_MOUNT("DeadMount"),
    OUT_OF_SPACE("OutOfSpace"),
    DATA_LOST("DataLost"),
    /** A node does not hold a replica that the record counts as in sync. */
    REPLICA_MISSING("ReplicaMissing"),
    /** Blocks that another replica may repair. */
    CORRUPT_BLOCKS("CorruptBlocks"),
    /** A reachable node has not reported its replicas. */
    UNVERIFIED("Unverified"),
    /** Its requests do not complete, or a disk under an in-sync replica hangs. */
    STALLED("Stalled"),
    /** A comparison has found that the in-sync replicas hold different data. */
    REPLICAS_DIFFER("ReplicasDiffer"),
    /** Its coordinator or a replica has crashed a node repeatedly, or its record is invalid. */
    QUARANTINED("Quarantined");

    private final String reason;

    Kind(String reason) {
      this.reason = reason;
    }

    public String reason() {
      return reason;
    }
  }
}
