package io.ashlar.store.format;

/** Log entry types. The codes are stored on disk: append only. */
public enum EntryKind {
  /** A block, with its payload in a page of its own or packed. */
  DATA(1, true),
  /** Blocks trimmed or zeroed with one version. */
  TOMBSTONE(2, false),
  /** Blocks reset to the never-written state. */
  UNMAPPED(3, false),
  /** A block found corrupt during garbage collection or a resync. Its payload is meaningless. */
  BAD(4, true),
  /** The replica's metadata, in a payload page. The first one creates the replica. */
  META(5, true),
  /** Deletes the replica. */
  DELETE(6, false),
  /** Watermark and durable version of the replica. */
  PROGRESS(7, false),
  /** Raises extents to at least this version. */
  EXTENTS(8, false),
  /** In summaries only: the entries that follow, up to the next mark, are of one batch. */
  BATCH(9, false),
  /** An index page, at an offset within the payload pages. */
  NODE(10, false),
  /** A piece of a checkpoint, in the payload pages. */
  CHECKPOINT(11, false),
  /** A change in a snapshot's lifecycle; see {@link SnapshotStep}. */
  SNAPSHOT(12, false);

  private static final EntryKind[] VALUES = values();

  private final int code;
  private final boolean page;

  EntryKind(int code, boolean page) {
    this.code = code;
    this.page = page;
  }

  int code() {
    return code;
  }

  /** Whether it has a payload of its own, of a page at most. */
  public boolean hasPayload() {
    return page;
  }

  /** The kind of this code, or null. */
  static EntryKind ofCode(int code) {
    return code >= 1 && code <= VALUES.length ? VALUES[code - 1] : null;
  }
}
