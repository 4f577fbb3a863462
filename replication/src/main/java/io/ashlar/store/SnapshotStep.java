package io.ashlar.store;

/** Lifecycle steps in SNAPSHOT entries. The codes are stored on disk: append only. */
enum SnapshotStep {
  /** Blocks replaced from now on are retained. */
  MADE(0),
  /** Its blocks are being merged into older snapshots. */
  GIVEN_UP(1),
  /** The merge is complete, and the remaining blocks are free. */
  GONE(2);

  private static final SnapshotStep[] VALUES = values();

  private final int code;

  SnapshotStep(int code) {
    this.code = code;
  }

  int code() {
    return code;
  }

  /** The step of this code, or null. */
  static SnapshotStep ofCode(long code) {
    return code >= 0 && code < VALUES.length ? VALUES[(int) code] : null;
  }
}
