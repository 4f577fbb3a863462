package io.ashlar.node.csi;

import io.ashlar.model.VolumeId;

/** The node says no to a call: what failed, why, and what to do, for the caller to read. */
final class RefusedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Why; {@link StatusMapper} knows the code of each. */
  enum Kind {
    INVALID,
    NOT_FOUND,
    /** Done already in another way. */
    CONFLICT,
    WRONG_STATE,
    /** The file system needs a repair. */
    CORRUPT,
    /** The volume does not hold what the request expects. */
    WRONG_CONTENT,
    SIZE,
    IN_PROGRESS,
    UNREACHABLE
  }

  private final Kind kind;

  RefusedException(Kind kind, String format, Object... arguments) {
    super(format.formatted(arguments));
    this.kind = kind;
  }

  static RefusedException corrupt(VolumeId volume, String evidence) {
    return new RefusedException(
        Kind.CORRUPT,
        "the file system of volume %s is corrupt; 'ashlar volume repair %s' repairs it: %s",
        volume,
        volume,
        evidence);
  }

  Kind kind() {
    return kind;
  }
}
