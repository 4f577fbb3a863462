package io.ashlar.controller.platform;

import java.time.Duration;

/** The result of one reconcile step. */
public sealed interface Step {
  /** Nothing (more) to do. */
  record Done() implements Step {}

  /** The record changed: requeue immediately. */
  record Again() implements Step {}

  /** Requeue after a delay; {@code problem} says what the volume waits for, or is empty. */
  record After(Duration delay, String problem) implements Step {}

  Step DONE = new Done();
  Step AGAIN = new Again();

  /** Combines two results that changed nothing into the earlier requeue. */
  static Step sooner(Step one, Step other) {
    if (!(one instanceof After first) || other instanceof Again) {
      return other;
    }
    if (!(other instanceof After second)) {
      return one;
    }
    Duration delay = first.delay.compareTo(second.delay) < 0 ? first.delay : second.delay;
    String separator = first.problem.isEmpty() || second.problem.isEmpty() ? "" : "; ";
    return new After(delay, first.problem + separator + second.problem);
  }

  static Step after(Duration delay, String format, Object... arguments) {
    return new After(delay, format.formatted(arguments));
  }
}
