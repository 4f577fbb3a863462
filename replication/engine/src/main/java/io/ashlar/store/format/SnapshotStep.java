package io.ashlar.store.format;

/** Lifecycle steps in SNAPSHOT entries. The codes are stored on disk: append only. */
public enum SnapshotStep {
  /** Blocks replaced from now on are retained. */
  CREATED(0),
  /** Its blocks are being merged into older snapshots. */
  DELETED(1),
  /** The merge is complete, and the remaining blocks are free. */
  MERGED(2);

  private static final SnapshotStep[] VALUES = values();

  private final int code;

  SnapshotStep(int code) {
    this.code = code;
  }

  int code() {
    return code;
  }

  /** The step of this code, or null. */
  public static SnapshotStep ofCode(long code) {
    return code >= 0 && code < VALUES.length ? VALUES[(int) code] : null;
  }
}
