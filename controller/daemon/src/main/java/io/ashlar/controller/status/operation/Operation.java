package io.ashlar.controller.status.operation;

import com.google.common.hash.Hashing;
import io.ashlar.controller.state.Rewind;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Long-running work on volumes. It is derived from their records, and not stored.
 *
 * @param key identifies it within its kind; for a backup or a verification, the backup's id
 * @param detail what it works from or towards, or empty
 * @param undo the arguments of the command that reverses it, once it has changed something
 */
public record Operation(
    Kind kind,
    String key,
    List<Subject> volumes,
    String detail,
    Optional<Long> startedMillis,
    Status status,
    Optional<String> undo) {
  /** What it does. */
  public enum Kind {
    REWIND,
    ROLLBACK,
    REPLACE,
    MIGRATE,
    BACKUP,
    VERIFY,
    RESTORE,
    IMPORT,
    DRILL,
    DEMOTE,
    SNAPSHOT,
    CLONE,
    RESIZE,
    MOVE,
    REBUILD;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Whether it has ended, and how. */
  public enum State {
    RUNNING,
    DONE,
    FAILED,
    CANCELLED
  }

  /**
   * @param id empty for the volume of another driver
   * @param name NAMESPACE/CLAIM, if it has a claim
   */
  public record Subject(String id, String name) {}

  /**
   * @param phase empty once it has ended
   * @param message what it waits for, or why it failed; may be empty
   * @param totalBytes 0 if the progress is unknown
   */
  public record Status(
      State state,
      String phase,
      String message,
      boolean cancellable,
      long doneBytes,
      long totalBytes) {
    static Status running(String phase, String waitingFor, boolean cancellable) {
      return new Status(State.RUNNING, phase, waitingFor, cancellable, 0, 0);
    }

    static Status ended(String failure) {
      return new Status(
          failure.isEmpty()
              ? State.DONE
              : failure.equals(Rewind.CANCELLED) ? State.CANCELLED : State.FAILED,
          "",
          failure,
          false,
          0,
          0);
    }

    Status waitingFor(String next) {
      return new Status(state, phase, next, cancellable, doneBytes, totalBytes);
    }

    Status at(long done, long total) {
      return new Status(state, phase, message, cancellable, Math.min(done, total), total);
    }
  }

  public String id() {
    return kind.text()
        + "-"
        + Hashing.farmHashFingerprint64().hashUnencodedChars(key).toString().substring(0, 12);
  }

  public boolean isRunning() {
    return status.state == State.RUNNING;
  }

  /** Whether pods cannot start until it ends. */
  public boolean holdsPods() {
    return isRunning()
        && (kind == Kind.REWIND || kind == Kind.REPLACE)
        && !Set.of("restoring", "pending").contains(status.phase);
  }

  /** Whether it has a rollback, which a forced cancellation stops where it is. */
  public boolean rollsBack() {
    return (kind == Kind.REWIND || kind == Kind.ROLLBACK)
        && Set.of("rolling-back", "pending").contains(status.phase);
  }

  /** What a forced cancellation gives up; empty if force makes no difference. */
  public Optional<String> forcedLoss() {
    if (rollsBack()) {
      return Optional.of("Stopping it where it is can leave a mix of old and new blocks.");
    }
    return Optional.of("The standby is deleted, with the data that it has applied.")
        .filter(_ -> status.phase.equals("standby") && !status.cancellable);
  }

  Operation with(Status next) {
    return new Operation(kind, key, volumes, detail, startedMillis, next, undo);
  }
}
