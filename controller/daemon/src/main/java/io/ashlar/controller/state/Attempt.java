package io.ashlar.controller.state;

import io.ashlar.model.NodeId;
import io.ashlar.model.StoredAs;
import java.time.Duration;

/**
 * The current try of a job on a node, and the back-off after failed ones.
 *
 * @param node empty between tries
 * @param job id of the job on that node
 * @param stuck it keeps failing for a reason that needs an operator
 * @param message why the last try failed
 */
public record Attempt(
    @StoredAs("node") String node,
    @StoredAs("job") String job,
    @StoredAs("failures") int failures,
    @StoredAs("notBeforeMillis") long notBeforeMillis,
    @StoredAs("stuck") boolean stuck,
    @StoredAs("message") String message) {
  public static final Attempt NONE = new Attempt("", "", 0, 0, false, "");

  private static final int QUICK_RETRIES = 3;
  private static final int MESSAGE_CHARS_MAX = 600;
  private static final Duration STUCK_DELAY = Duration.ofMinutes(10);

  /** About nine hours of tries. Each can take four epochs, which must last for a volume's life. */
  private static final int LASTING_FAILURES = 1000;

  private static final Duration LASTING_DELAY = Duration.ofMinutes(15);

  /** No try is planned, and the message stays. */
  public static Attempt ended(String message) {
    return new Attempt("", "", 0, 0, false, shortened(message));
  }

  private static String shortened(String text) {
    return text.substring(0, Math.min(text.length(), MESSAGE_CHARS_MAX));
  }

  public boolean started() {
    return !node.isEmpty();
  }

  public boolean isDue(long nowMillis) {
    // A time beyond any delay is from a clock that was ahead.
    return started()
        || nowMillis >= notBeforeMillis
        || notBeforeMillis - nowMillis > 2 * STUCK_DELAY.toMillis();
  }

  public Attempt on(NodeId next, String nextJob) {
    return new Attempt(next.value(), nextJob, failures, 0, false, message);
  }

  public Attempt failed(String why, boolean permanent, long nowMillis) {
    boolean givesUp = permanent && failures >= QUICK_RETRIES;
    Duration delay = givesUp ? STUCK_DELAY : Duration.ofSeconds(1L << Math.min(failures, 5));
    if (failures >= LASTING_FAILURES) {
      delay = LASTING_DELAY;
    }
    String text = started() ? "node " + node + ": " + why : why;
    return new Attempt(
        "", "", failures + 1, nowMillis + delay.toMillis(), givesUp, shortened(text));
  }

  /** Unlike {@code stuck}, also true for outages and while the next try runs. */
  public boolean keepsFailing() {
    return failures > QUICK_RETRIES;
  }

  /** The running try got further than any before it, so their failures no longer count. */
  public Attempt advanced() {
    return new Attempt(node, job, 0, 0, false, "");
  }

  /** An operator asks again. */
  public Attempt retried() {
    return stuck ? NONE : this;
  }
}
