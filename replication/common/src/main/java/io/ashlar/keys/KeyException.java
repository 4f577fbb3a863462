package io.ashlar.keys;

/** A data key cannot be made or unwrapped: why, and what to do. Tells nothing of any key. */
public final class KeyException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Of whom something is wanted. */
  public enum Kind {
    /** What was given is no key, or not the one that is needed. */
    WRONG,
    /** A service knows us, and says no. */
    DENIED,
    /** A service does not answer; it may later. */
    UNREACHABLE
  }

  private final Kind kind;

  KeyException(Kind kind, String format, Object... arguments) {
    super(format.formatted(arguments));
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
