package io.ashlar.controller.kubernetes.declared;

import com.google.common.base.Ascii;
import io.ashlar.model.StoredAs;
import java.util.List;

/**
 * The cluster's memory of one request, which outlives its resource. It is written before anything
 * else, and never returns to an earlier state.
 *
 * @param requestedMillis the spec's requestedAt
 * @param acceptedMillis also the time that identifies a rewind or a replacement in its volume
 */
record Receipt(
    @StoredAs(value = "requestedMillis", omitEmpty = true) Long requestedMillis,
    @StoredAs(value = "acceptedMillis", omitEmpty = true) Long acceptedMillis,
    @StoredAs(value = "plan", omitEmpty = true) Plan plan,
    @StoredAs(value = "progress", omitEmpty = true) Progress progress) {
  private static final int MESSAGE_LENGTH_MAX = 1000;

  /**
   * What the spec's names meant at its acceptance. Every attempt uses this.
   *
   * @param volumes the ids of those that it reads or changes, sorted
   * @param source the id of the snapshot, the backup or the volume in the trash; may be empty
   * @param newVolume the name of the volume that a restore creates, or empty
   * @param lastMillis identifies the first volume's previous rewind or replacement; 0 for none
   */
  record Plan(
      @StoredAs("volumes") List<String> volumes,
      @StoredAs("source") String source,
      @StoredAs("newVolume") String newVolume,
      @StoredAs("lastMillis") long lastMillis) {
    static final Plan NONE = new Plan(List.of(), "", "", 0);
  }

  /** Also the resource's phase. */
  enum State {
    /** It has not begun, as far as is known. Only this state permits an attempt. */
    PENDING,
    RUNNING,
    SUCCEEDED,
    FAILED,
    CANCELLED,
    /** It may have run, but no record tells how it ended. */
    OUTCOME_UNKNOWN,
    /** It may have run before this cluster's memory begins. */
    SKIPPED;

    boolean isFinal() {
      return this != PENDING && this != RUNNING;
    }
  }

  /**
   * @param operation its id, or empty
   * @param undo a command, or empty
   */
  record Progress(
      @StoredAs("state") State state,
      @StoredAs("message") String message,
      @StoredAs("operation") String operation,
      @StoredAs("undo") String undo) {
    Progress {
      message = Ascii.truncate(message, MESSAGE_LENGTH_MAX, "...");
    }

    static Progress of(State state, String message) {
      return new Progress(state, message, "", "");
    }
  }

  State state() {
    return progress.state;
  }

  Receipt with(Progress next) {
    return new Receipt(requestedMillis, acceptedMillis, plan, next);
  }
}
