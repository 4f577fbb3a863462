package io.ashlar.backup;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** A failure of work on a repository, with a message for the operator. */
public final class BackupException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Whether a retry can help. */
  public enum Kind {
    /** An outage or an interruption. */
    TRANSIENT,
    /** Needs an operator, as wrong credentials do. */
    PERMANENT,
    /** An object of the backup is missing or corrupt. */
    DAMAGED
  }

  private final Kind kind;

  private BackupException(Kind kind, String format, Object... arguments) {
    super(format.formatted(arguments));
    this.kind = kind;
  }

  public static BackupException retryable(String format, Object... arguments) {
    return new BackupException(Kind.TRANSIENT, format, arguments);
  }

  public static BackupException permanent(String format, Object... arguments) {
    return new BackupException(Kind.PERMANENT, format, arguments);
  }

  static BackupException damaged(String format, Object... arguments) {
    return new BackupException(Kind.DAMAGED, format, arguments);
  }

  /** Restores the interrupt flag. */
  public static BackupException cancelled() {
    Thread.currentThread().interrupt();
    return retryable("the job was cancelled");
  }

  /** Waits for a result, and rethrows its failure. */
  public static <T> T await(Future<T> future) {
    try {
      return future.get();
    } catch (InterruptedException interrupted) {
      throw cancelled();
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(failed.getCause());
    }
  }

  /** What is missing or corrupt. Rethrows a failure of any other kind. */
  String damage() {
    if (kind != Kind.DAMAGED) {
      throw this;
    }
    return getMessage();
  }

  public Kind kind() {
    return kind;
  }
}
