package io.ashlar.node.pool;

/** A rejected disk operation. The message gives the reason and the remedy. */
public final class DiskRefusal extends Exception {
  private static final long serialVersionUID = 1;

  /** The category, which determines the status code. */
  public enum Kind {
    /** The request is invalid in any state. */
    INVALID,
    UNKNOWN_DISK,
    /** The state of the disk or pool does not allow it. */
    WRONG_STATE,
    /** Another change is running. */
    IN_PROGRESS,
    /** An I/O error. */
    DISK
  }

  private final Kind kind;

  public DiskRefusal(Kind kind, String format, Object... arguments) {
    super(format.formatted(arguments));
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
