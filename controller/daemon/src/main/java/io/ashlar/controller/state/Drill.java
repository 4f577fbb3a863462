package io.ashlar.controller.state;

import io.ashlar.model.StoredAs;

/**
 * A schedule's proof that a backup can be restored.
 *
 * @param finishedMillis 0 while it runs
 * @param problem why it failed; empty if it passed or still runs
 */
public record Drill(
    @StoredAs("mode") String mode,
    @StoredAs("startedMillis") long startedMillis,
    @StoredAs("finishedMillis") long finishedMillis,
    @StoredAs("problem") String problem) {
  /** Downloads and checks every object. */
  public static final String VERIFY = "verify";

  /** Also checks its file system, in place. */
  public static final String MOUNT = "mount";

  /** Restores to a scratch volume, and checks its file system. */
  public static final String RESTORE = "restore";

  public static Drill begun(String mode, long nowMillis) {
    return new Drill(mode, nowMillis, 0, "");
  }

  public Drill ended(String why, long nowMillis) {
    return new Drill(mode, startedMillis, nowMillis, why);
  }

  public boolean running() {
    return finishedMillis == 0;
  }

  public boolean passed() {
    return !running() && problem.isEmpty();
  }

  public boolean mounts() {
    return mode.equals(MOUNT);
  }

  public boolean restores() {
    return mode.equals(RESTORE);
  }
}
