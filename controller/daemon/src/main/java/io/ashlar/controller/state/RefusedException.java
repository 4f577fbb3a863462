package io.ashlar.controller.state;

/**
 * An expected refusal on its way to the caller of the controller: what failed, why, what to do,
 * with the ids. The kinds are ours; only the status mapper knows how each is said in gRPC.
 */
public final class RefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Why something was refused. */
  public enum Kind {
    /** The request is wrong and will stay wrong. */
    INVALID,
    NOT_FOUND,
    /** Exists already, with other properties. */
    CONFLICT,
    /** A size that is not possible. */
    SIZE,
    /** Legal, but not in this state. */
    WRONG_STATE,
    /** Too few nodes, too little space, too many attachments. */
    EXHAUSTED,
    /** Goes on, or has to be repeated. */
    IN_PROGRESS,
    /** A page token that is none of ours. */
    BAD_TOKEN,
    /** Something needed does not answer now. */
    UNREACHABLE,
    /** Whoever asks may not. */
    FORBIDDEN,
    /** An encrypted volume, and nothing that its key could be wrapped with. */
    NO_KEY,
    /** Was to be done to something as it was, and that has changed since. */
    STALE
  }

  private final transient Kind kind;
  private final boolean ambiguous;
  private String remedy = "";

  public RefusedException(Kind kind, String format, Object... arguments) {
    this(kind, false, format.formatted(arguments));
  }

  private RefusedException(Kind kind, boolean ambiguous, String message) {
    super(message);
    this.kind = kind;
    this.ambiguous = ambiguous;
  }

  /** A conflict in which a reference matches several objects, so that the caller has to choose. */
  public static RefusedException ambiguous(String format, Object... arguments) {
    return new RefusedException(Kind.CONFLICT, true, format.formatted(arguments));
  }

  public boolean isAmbiguous() {
    return ambiguous;
  }

  /** Adds advice for the API's callers that fits this refusal, and that its message lacks. */
  public RefusedException withRemedy(String advice) {
    remedy = advice;
    return this;
  }

  /** May be empty. */
  public String remedy() {
    return remedy;
  }

  public Kind kind() {
    return kind;
  }
}
