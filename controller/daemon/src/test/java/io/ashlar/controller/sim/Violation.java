package io.ashlar.controller.sim;

/** A broken invariant. An error, so that the controller's retries cannot swallow it. */
final class Violation extends AssertionError {
  Violation(String format, Object... arguments) {
    super(format.formatted(arguments));
  }

  static void require(boolean holds, String format, Object... arguments) {
    if (!holds) {
      throw new Violation(format, arguments);
    }
  }
}
